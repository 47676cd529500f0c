package io.roster.bench.store;

import com.google.protobuf.ByteString;
import io.roster.bench.Harness;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;

/** Compares two clusters at rest: one whose idle ids each have a timer, and one without timers. */
final class PendingTimers {
  private static final int ROUNDS_TO_SETTLE = 8;
  private static final int ROUNDS_TO_MEASURE = 12;

  private final Rig rig;
  private final Once<Rows> rows = new Once<>(this::seed);
  private final Once<Cost> without = new Once<>(() -> measure("untimed", false));
  private final Once<Cost> with = new Once<>(() -> measure("timed", true));

  private record Rows(ByteString plain, ByteString withTimer) {}

  /** Of all nodes together. */
  private record Cost(double heapBytes, double percentOfCore) {}

  PendingTimers(Rig rig) {
    this.rig = rig;
  }

  double addedBytes() throws Exception {
    return with.get().heapBytes() - without.get().heapBytes();
  }

  double addedPercentOfCore() throws Exception {
    return with.get().percentOfCore() - without.get().percentOfCore();
  }

  /** A real node writes the rows, so that the benchmark need not know the stored format. */
  private Rows seed() throws Exception {
    rig.progress().accept("timer-seed: storing one timer");
    try (var cluster = new LoadCluster(rig, "timer-seed", OnceNode.class)) {
      var node = cluster.add();
      var _ = node.awaitReady();
      var _ = node.ask("seed plain");
      var _ = node.ask("seed-timer timed");
      cluster.exit(node);
      try (var writer = DirectWriter.open(cluster.space(), AlarmClock.TYPE)) {
        return new Rows(writer.read("plain"), writer.read("timed"));
      }
    }
  }

  private Cost measure(String title, boolean hasTimers) throws Exception {
    ByteString row = hasTimers ? rows.get().withTimer() : rows.get().plain();
    int ids = rig.plan().idleIds();
    try (var cluster = new LoadCluster(rig, title, OnceNode.class)) {
      try (var writer = DirectWriter.open(cluster.space(), AlarmClock.TYPE)) {
        writer.fill(ids, row, rig.progress());
      }
      cluster.start();
      Thread.sleep(rig.plan().round().multipliedBy(ROUNDS_TO_SETTLE));
      double nanosBefore = cluster.sum("cpu");
      long begun = System.nanoTime();
      Thread.sleep(rig.plan().round().multipliedBy(ROUNDS_TO_MEASURE));
      double seconds = (cluster.sum("cpu") - nanosBefore) / 1e9;
      double percent = 100 * seconds / Harness.secondsSince(begun);
      var cost = new Cost(cluster.sum("heap"), percent);
      double share = cluster.first().ask("timers " + ids);
      if (share != (hasTimers ? 1 : 0)) {
        throw new IllegalStateException(
            "%s: expected a timer on %s id, got: a share of %s"
                .formatted(title, hasTimers ? "every" : "no", share));
      }
      return cost;
    }
  }
}
