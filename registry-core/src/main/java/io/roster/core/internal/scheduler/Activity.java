package io.roster.core.internal.scheduler;

import io.roster.core.identity.Pid;
import java.util.List;

/**
 * What the processes of one node are doing. A snapshot is not atomic, so a node is idle only if two
 * consecutive snapshots are equal and show no work.
 *
 * @param progress changes when a process starts, takes a message or exits
 * @param isExiting whether an exit is still firing links and monitors
 * @param busy the processes that wait neither for a message, nor for a reply or a start
 */
public record Activity(long progress, boolean isExiting, List<Busy> busy) {

  /** {@code isParked} if its thread waits for something unknown, such as a lock or a socket. */
  public record Busy(Pid pid, long handled, boolean isParked) {}
}
