package io.roster.node.admin.picture;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.roster.node.admin.picture.AdminFrame.Load;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.internal.metrics.NodeScans;

/**
 * Reads how much this node's meters have grown since the last sample. Not thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class LoadSampler {

  private record Totals(long messages, long moves, long restarts) {}

  private final MeterRegistry registry;
  private final NodeScans scans;
  private Totals last = new Totals(0, 0, 0);

  /** The counters of {@code registry} must never be reset. */
  public LoadSampler(MeterRegistry registry, NodeScans scans) {
    this.registry = registry;
    this.scans = scans;
  }

  Load sample(long slot) {
    var before = last;
    last =
        new Totals(
            sum(NodeMeters.MESSAGES),
            sum("roster.worker.moves", "result", "in"),
            sum("roster.worker.restarts"));
    var mailboxes = scans.mailboxes();
    return new Load(
        slot,
        last.messages - before.messages,
        last.moves - before.moves,
        last.restarts - before.restarts,
        mailboxes.messages(),
        mailboxes.longest());
  }

  private long sum(String name, String... tags) {
    return (long)
        registry.find(name).tags(tags).counters().stream().mapToDouble(Counter::count).sum();
  }
}
