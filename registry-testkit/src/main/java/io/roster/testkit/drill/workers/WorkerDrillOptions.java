package io.roster.testkit.drill.workers;

import com.google.common.collect.Range;
import java.time.Duration;
import java.util.List;

/**
 * New faults start until {@code time} has passed, and each kind occurs at least once.
 *
 * @param hold how long a pause, a split or a broken link can last
 */
public record WorkerDrillOptions(
    int nodes, List<WorkerFault> faults, Duration time, Range<Duration> hold, long seed) {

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

  /** The number of the node that joins and leaves again. */
  int joiner() {
    return nodes + 1;
  }

  /** A host for each client. In a split, the first is on the larger side. */
  List<Integer> clientHosts() {
    int first = joiner() + 1;
    return needsNetwork() ? List.of(first, first + 1) : List.of(first);
  }

  public boolean needsNetwork() {
    return faults.stream().anyMatch(WorkerFault::needsNetwork);
  }
}
