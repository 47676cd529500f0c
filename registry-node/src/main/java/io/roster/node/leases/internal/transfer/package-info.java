/** Moves the bulk of a recovery in small steps: names to other nodes, and work through windows. */
@NullMarked
package io.roster.node.leases.internal.transfer;

import org.jspecify.annotations.NullMarked;
