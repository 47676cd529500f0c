/** Plain Hazelcast writes: the baseline for workers. */
@NullMarked
package io.roster.bench.hazelcast;

import org.jspecify.annotations.NullMarked;
