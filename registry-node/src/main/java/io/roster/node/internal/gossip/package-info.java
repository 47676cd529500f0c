/** Internal: configures and starts the gossip part of a node. */
@NullMarked
package io.roster.node.internal.gossip;

import org.jspecify.annotations.NullMarked;
