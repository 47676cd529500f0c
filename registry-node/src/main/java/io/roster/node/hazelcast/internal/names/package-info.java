/** The name store, in a Hazelcast map. */
@NullMarked
package io.roster.node.hazelcast.internal.names;

import org.jspecify.annotations.NullMarked;
