/** The Hazelcast member: follows gossip, and sends batches of operations to partitions. */
@NullMarked
package io.roster.node.hazelcast.internal;

import org.jspecify.annotations.NullMarked;
