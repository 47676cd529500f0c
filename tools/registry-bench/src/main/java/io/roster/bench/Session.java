package io.roster.bench;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One run of a suite. A failed measurement affects only its own row. */
public final class Session {

  private final Suite suite;
  private final Effort effort;
  private final Consumer<String> progress;
  private final int workloads;
  private final Map<Workload, Rounds> ours = new HashMap<>();
  private final Map<Peer, Map<String, Rounds>> theirs = new HashMap<>();
  private final List<String> failures = new ArrayList<>();
  private int measured;

  private Session(Suite suite, Effort effort, Consumer<String> progress) {
    this.suite = suite;
    this.effort = effort;
    this.progress = progress;
    this.workloads = suite.groups().stream().mapToInt(group -> group.workloads().size()).sum();
  }

  public static Suite.Result run(Suite suite, Effort effort, Consumer<String> progress)
      throws InterruptedException {
    return new Session(suite, effort, progress).run();
  }

  private Suite.Result run() throws InterruptedException {
    for (Group group : suite.groups()) {
      measure(group);
    }
    var all =
        new Group(
            suite.suite(),
            suite.groups().stream().flatMap(group -> group.workloads().stream()).toList());
    measurePeers(all, Peer::isLate);
    return new Suite.Result(suite.suite(), rows(all), failures);
  }

  private void measure(Group group) throws InterruptedException {
    reportCoreLatency();

    for (Workload work : group.workloads()) {
      measured++;
      Rounds figure = attempt(work.title(), () -> work.measurement().measure(effort));
      if (figure != null) {
        ours.put(work, figure);
        progress.accept(
            "[%d/%d] %s: %s %s"
                .formatted(measured, workloads, work.title(), figure, work.unit().symbol()));
      }
    }
    reportCoreLatency();
    measurePeers(group, peer -> !peer.isLate());
  }

  private void measurePeers(Group group, Predicate<Peer> isDue) throws InterruptedException {
    for (var asked : group.keysByPeer().entrySet()) {
      Peer peer = asked.getKey();
      if (isDue.test(peer)) {
        theirs
            .computeIfAbsent(peer, _ -> new HashMap<>())
            .putAll(theirs(group, peer, asked.getValue()));
      }
    }
  }

  private List<ResultRow> rows(Group group) {
    var rows = new ArrayList<ResultRow>();
    for (Workload work : group.workloads()) {
      for (Workload.Comparison comparison : work.rows()) {
        Peer peer = comparison.peer();
        Rounds figure =
            peer == null ? null : theirs.getOrDefault(peer, Map.of()).get(comparison.key());
        rows.add(ResultRow.of(work, comparison, ours.get(work), figure));
      }
    }
    return rows;
  }

  /** Results are comparable only if this latency is similar. */
  private void reportCoreLatency() throws InterruptedException {
    progress.accept("core-to-core latency: %d ns".formatted(CoreLatency.nanos()));
  }

  /** Returns null if the measurement fails, and records the failure. */
  private <T> @Nullable T attempt(String what, Callable<T> measurement)
      throws InterruptedException {
    try {
      return measurement.call();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      failures.add(what + ": " + e);
      progress.accept(failures.getLast());
      return null;
    }
  }

  private Map<String, Rounds> theirs(Group group, Peer peer, Set<String> keys)
      throws InterruptedException {
    if (peer.absence() != null) {
      progress.accept(peer.title() + " " + peer.absence() + ": no comparison of " + group.title());
      return Map.of();
    }
    progress.accept(peer.title() + ": " + group.title());
    Map<String, Rounds> figures = attempt(peer.title(), () -> peer.run().measure(keys, effort));
    if (figures == null) {
      return Map.of();
    }
    figures.forEach((key, rounds) -> progress.accept(peer.title() + ", " + key + ": " + rounds));
    for (String key : keys) {
      if (!figures.containsKey(key)) {
        failures.add(peer.title() + ": expected a figure for " + key + ", got: none");
      }
    }
    return figures;
  }
}
