/** The copies of the workers' memory store, in Hazelcast's partitions. */
@NullMarked
package io.roster.node.hazelcast.internal.workers;

import org.jspecify.annotations.NullMarked;
