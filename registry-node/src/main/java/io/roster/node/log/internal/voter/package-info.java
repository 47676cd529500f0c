/**
 * What only a voter runs: its store, the founding and MicroRaft. Its one thread waits for the disk.
 */
@NullMarked
package io.roster.node.log.internal.voter;

import org.jspecify.annotations.NullMarked;
