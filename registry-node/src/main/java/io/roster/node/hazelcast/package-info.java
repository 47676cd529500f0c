/**
 * Stores names and worker records on an embedded Hazelcast member; start with {@link
 * io.roster.node.hazelcast.HazelcastArbiter}.
 */
@NullMarked
package io.roster.node.hazelcast;

import org.jspecify.annotations.NullMarked;
