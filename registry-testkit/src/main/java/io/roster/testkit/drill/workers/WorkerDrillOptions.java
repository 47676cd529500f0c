package io.roster.testkit.drill.workers;

import java.time.Duration;
import java.util.List;

/**
 * What a drill is asked for.
 *
 * @param nodes how many nodes there are at first
 * @param faults what happens to them, each equally often
 * @param time for how long new faults begin; each of them happens once at least
 * @param seed decides their order, whom they hit and how long they last
 */
public record WorkerDrillOptions(int nodes, List<WorkerFault> faults, Duration time, long seed) {

  private static final int NODES_MIN = 3;

  /** Checks the values. */
  public WorkerDrillOptions {
    if (nodes < NODES_MIN) {
      throw new IllegalArgumentException(
          "expected %d nodes or more, got: %d".formatted(NODES_MIN, nodes));
    }
    if (faults.isEmpty()) {
      throw new IllegalArgumentException("expected a fault, got: none");
    }
    faults = List.copyOf(faults);
  }

  /** Whether some fault needs a network that can be cut. */
  public boolean needsNetwork() {
    return faults.stream().anyMatch(WorkerFault::needsNetwork);
  }
}
