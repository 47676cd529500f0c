/** Authenticates and encrypts the connections between Hazelcast members. */
@NullMarked
package io.roster.node.hazelcast.port;

import org.jspecify.annotations.NullMarked;
