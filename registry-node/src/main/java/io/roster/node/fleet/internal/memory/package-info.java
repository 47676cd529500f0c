/** The store in the nodes' memory: its partitions, the commands on them, and their client. */
@NullMarked
package io.roster.node.fleet.internal.memory;

import org.jspecify.annotations.NullMarked;
