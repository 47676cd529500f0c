package io.roster.testkit.drill.workers;

import java.time.Duration;
import java.util.List;

/** New faults start until {@code time} has passed, and each kind occurs at least once. */
public record WorkerDrillOptions(int nodes, List<WorkerFault> faults, Duration time, long seed) {

  private static final int NODES_MIN = 3;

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

  public boolean needsNetwork() {
    return faults.stream().anyMatch(WorkerFault::needsNetwork);
  }
}
