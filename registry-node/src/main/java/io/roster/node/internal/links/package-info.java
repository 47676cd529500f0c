/** Internal: the links part of a node, which connects to the members that gossip finds. */
@NullMarked
package io.roster.node.internal.links;

import org.jspecify.annotations.NullMarked;
