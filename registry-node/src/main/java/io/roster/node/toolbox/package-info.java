/** Gives a process access to nodes, rpc, groups, topics and locks. */
@NullMarked
package io.roster.node.toolbox;

import org.jspecify.annotations.NullMarked;
