/**
 * Tests the library MicroRaft in the simulator. No node uses it.
 *
 * <p>{@code SimRaftHost} and {@code SimRaftDisk} adapt the library, through its public API only.
 * {@code RaftSim} is the cluster, and {@code RaftHistory} checks it.
 */
@NullMarked
package io.roster.testkit.raft;

import org.jspecify.annotations.NullMarked;
