package io.roster.testkit.drill.workers;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Range;
import java.time.Duration;
import java.util.List;

/**
 * New faults start until {@code time} has passed, and each kind occurs at least once.
 *
 * @param hold how long a pause, a cut or an outage of the database can last
 * @param voters how many nodes vote, from the first one on; zero without a quorum
 */
public record WorkerDrillOptions(
    int nodes,
    List<WorkerFault> faults,
    Duration time,
    Range<Duration> hold,
    long seed,
    StoreChoice store,
    int voters) {

  private static final int NODES_MIN = 3;

  public WorkerDrillOptions {
    checkArgument(nodes >= NODES_MIN, "expected %s nodes or more, got: %s", NODES_MIN, nodes);
    checkArgument(
        voters == 0 || (voters >= NODES_MIN && voters < nodes && voters % 2 == 1),
        "--quorum: expected an odd number from %s, and below the %s nodes, got: %s",
        NODES_MIN,
        nodes,
        voters);
    checkArgument(!faults.isEmpty(), "expected a fault, got: none");
    for (var fault : faults) {
      var obstacle = store.obstacle(fault);
      if (obstacle.isPresent()) {
        throw new IllegalArgumentException("the fault %s %s".formatted(fault, obstacle.get()));
      }
    }
    faults = List.copyOf(faults);
  }

  /** The number of the node that joins and leaves again. */
  int joiner() {
    return nodes + 1;
  }

  /** The host on which the nodes reach a database server. */
  int storeHost() {
    return joiner() + 1;
  }

  /** A host for each client. In a split, the second is on the smaller side. */
  List<Integer> clientHosts() {
    int first = storeHost() + 1;
    return needsNetwork() || store.isDatabase() ? List.of(first, first + 1) : List.of(first);
  }

  public boolean needsNetwork() {
    return faults.stream().anyMatch(WorkerFault::needsNetwork);
  }
}
