package io.roster.node.admin.internal.probe;

import com.google.common.base.Throwables;
import io.roster.core.identity.NodeName;
import io.roster.net.codec.CodecException;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.NodeFleet;
import java.util.List;
import java.util.Optional;

/**
 * What one node makes of some stored states. Reading them starts no worker.
 *
 * @param next the name after which the next page begins; empty on the last page
 * @param movedIn the workers that have moved to this node since its start
 */
public record StatePage(int states, List<Unreadable> unreadable, String next, long movedIn) {
  private static final int SIZE = 100;

  /**
   * @param belongsOn the node that would run the worker; empty if none can
   * @param lacksType whether the reading node lacks the worker's type
   */
  public record Unreadable(String worker, String belongsOn, boolean lacksType, String reason) {}

  static StatePage read(NodeFleet fleet, String after) {
    List<WorkerView> workers = fleet.workers(after, SIZE);
    return new StatePage(
        workers.size(),
        workers.stream().flatMap(it -> check(fleet, it).stream()).toList(),
        workers.size() < SIZE ? "" : workers.getLast().name().value(),
        fleet.stats().movedIn());
  }

  private static Optional<Unreadable> check(NodeFleet fleet, WorkerView worker) {
    boolean lacksType = fleet.type(worker.workerType()).isEmpty();
    Optional<String> problem =
        lacksType
            ? Optional.of("the node lacks the type " + worker.workerType())
            : problemOf(fleet, worker);
    // Not the place in the list, because newer code may have taken the worker since.
    return problem.map(
        reason ->
            new Unreadable(
                worker.name().value(),
                fleet.placeOf(worker.name()).map(NodeName::value).orElse(""),
                lacksType,
                reason));
  }

  private static Optional<String> problemOf(NodeFleet fleet, WorkerView worker) {
    var inspector = fleet.admin().inspector();
    var stored = inspector.find(worker.name());
    try {
      if (stored.isPresent()) {
        inspector.requireLoadable(stored.get());
      }
      return Optional.empty();
    } catch (CodecException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) { // from a migration or a stored form
      return Optional.of(Throwables.getRootCause(e).toString());
    }
  }
}
