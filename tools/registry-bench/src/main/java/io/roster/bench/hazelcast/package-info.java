/** Plain Hazelcast writes: the baseline for names. */
@NullMarked
package io.roster.bench.hazelcast;

import org.jspecify.annotations.NullMarked;
