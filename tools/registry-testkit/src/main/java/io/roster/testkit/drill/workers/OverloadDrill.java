package io.roster.testkit.drill.workers;

import io.roster.core.server.CallException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Overloads nodes of 256 MB beside a bystander, and accounts for every message.
 *
 * <p>The bystander calls 16 small workers and must get every reply within five seconds. It rests
 * while the database is away, all nodes restart or keyed calls are timed.
 *
 * <p>The load {@code calls} has a timeout of 500 ms, and is measured from its third second.
 */
public final class OverloadDrill {
  private OverloadDrill() {}

  /**
   * Runs the loads in turn, and starts a new cluster after one that could not finish. Throws {@link
   * IllegalStateException} if the database or the nodes cannot be started.
   */
  public static OverloadVerdict run(
      StoreChoice choice, Set<Overload> loads, Path logs, Consumer<String> progress)
      throws IOException, InterruptedException {
    var verdict = new OverloadVerdict(progress);
    var remaining = new ArrayDeque<>(loads);
    try (var store = new OverloadStore(choice)) {
      while (!remaining.isEmpty()) {
        try (var stage =
            new OverloadStage(store, logs.resolve("from-" + remaining.getFirst()), verdict)) {
          progress.accept("starting the cluster " + stage.cluster.name());
          stage.release();
          stage.start();
          runUntilFailure(stage, remaining);
        }
      }
    }
    return verdict;
  }

  private static void runUntilFailure(OverloadStage stage, Deque<Overload> remaining)
      throws IOException, InterruptedException {
    var floods = new Floods(stage);
    var costs = new CostLoads(stage);
    try {
      while (!remaining.isEmpty()) {
        var load = remaining.removeFirst();
        stage.verdict.begin(load);
        switch (load) {
          case KEYS -> costs.keys();
          case OUTBOX -> costs.outbox();
          case CALLS -> costs.calls();
          case NEIGHBOUR -> costs.neighbour();
          case CASTS -> floods.casts();
          case SUBSCRIBER -> floods.subscriber();
          case STALLED -> floods.stalled();
          case OUTAGE -> floods.outage();
          case LEAVE -> floods.leave();
          case SENDS -> floods.sends(300);
          case BACKLOG -> floods.sends(3_000);
        }
        stage.cluster.requireAllAlive();
      }
    } catch (IllegalStateException | CallException e) {
      stage.verdict.violated("not finished: " + e.getMessage());
      stage.cluster.running().stream()
          .map(stage.cluster::node)
          .filter(node -> !node.isAlive())
          .forEach(node -> stage.verdict.died(node.name()));
    }
  }
}
