/**
 * Runs the voters' log in the simulator, with its real codec and files.
 *
 * <p>{@code RaftSim} is the cluster, and {@code LedgerView} checks what each node sees.
 */
@NullMarked
package io.roster.testkit.raft;

import org.jspecify.annotations.NullMarked;
