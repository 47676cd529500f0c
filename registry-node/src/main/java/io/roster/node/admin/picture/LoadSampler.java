package io.roster.node.admin.picture;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.roster.node.admin.picture.AdminFrame.Load;
import io.roster.node.internal.metrics.NodeMeters;
import io.roster.node.internal.metrics.NodeScans;
import java.util.ArrayList;

/** Reads how much this node's meters have grown since the last sample. Not thread-safe. */
public final class LoadSampler {

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Totals(long messages, long[] calls, long moves, long restarts) {}

  private final MeterRegistry registry;
  private final NodeScans scans;
  private Totals last = new Totals(0, new long[NodeMeters.BUCKETS.size() + 1], 0, 0);

  /** The histogram buckets of {@code registry} must never be reset. */
  public LoadSampler(MeterRegistry registry, NodeScans scans) {
    this.registry = registry;
    this.scans = scans;
  }

  Load sample(long slot) {
    var before = last;
    last =
        new Totals(
            sum(NodeMeters.MESSAGES),
            calls(),
            sum("roster.worker.moves", "result", "in"),
            sum("roster.worker.restarts"));
    var calls = new ArrayList<Long>();
    for (int i = 0; i < last.calls.length; i++) {
      calls.add(Math.max(0, last.calls[i] - before.calls[i]));
    }
    var mailboxes = scans.mailboxes();
    return new Load(
        slot,
        last.messages - before.messages,
        calls,
        last.moves - before.moves,
        last.restarts - before.restarts,
        mailboxes.messages(),
        mailboxes.longest());
  }

  private long sum(String name, String... tags) {
    return (long)
        registry.find(name).tags(tags).counters().stream().mapToDouble(Counter::count).sum();
  }

  private long[] calls() {
    var calls = new long[NodeMeters.BUCKETS.size() + 1];
    for (var timer : registry.find(NodeMeters.CALL_DURATION).timers()) {
      var snapshot = timer.takeSnapshot();
      var buckets = snapshot.histogramCounts();
      long below = 0;
      for (int i = 0; i < buckets.length; i++) {
        calls[i] += (long) buckets[i].count() - below;
        below = (long) buckets[i].count();
      }
      calls[buckets.length] += Math.max(0, snapshot.count() - below);
    }
    return calls;
  }
}
