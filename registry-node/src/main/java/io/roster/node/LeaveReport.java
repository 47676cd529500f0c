package io.roster.node;

import java.time.Duration;

/**
 * The result of {@link RosterNode#leave}.
 *
 * @param workersMoved workers that moved to other nodes
 * @param workersStopped workers that did not move in time; other nodes restart them
 */
public record LeaveReport(int workersMoved, int workersStopped, Duration took) {

  @Override
  public String toString() {
    return "%s workers moved, %s stopped, in %s ms"
        .formatted(workersMoved, workersStopped, took.toMillis());
  }
}
