/** Nodes, rpc, groups, topics and locks of one node, together. */
@NullMarked
package io.roster.node.toolbox;

import org.jspecify.annotations.NullMarked;
