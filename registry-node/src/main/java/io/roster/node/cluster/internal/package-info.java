/** Internal: the links part of a node, which connects to the members that gossip finds. */
@NullMarked
package io.roster.node.cluster.internal;

import org.jspecify.annotations.NullMarked;
