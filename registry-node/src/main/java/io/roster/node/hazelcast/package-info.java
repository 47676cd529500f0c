/** Starts the embedded Hazelcast member, and gives it the name store and the workers' copies. */
@NullMarked
package io.roster.node.hazelcast;

import org.jspecify.annotations.NullMarked;
