package io.roster.node.admin.internal.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.roster.core.time.Ticker;
import io.roster.net.membership.internal.crypto.Rejection;
import io.roster.net.membership.internal.udp.GossipStats;
import io.roster.node.common.internal.meters.CachedScan;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Exports the gossip statistics as metrics. Thread-safe. */
public record GossipMetrics(MeterRegistry registry, Supplier<GossipStats> latest) {

  /** All meters of one scrape share one snapshot. */
  private static final long FRESH_NANOS = Duration.ofMillis(500).toNanos();

  public static void install(MeterRegistry registry, Supplier<GossipStats> source, Ticker ticker) {
    new GossipMetrics(registry, new CachedScan<>(source, ticker, _ -> FRESH_NANOS)).install();
  }

  private void install() {
    var datagrams = "Gossip datagrams; received counts only authenticated ones";
    counter("datagrams", datagrams, GossipStats::datagramsSent, "direction", "sent");
    counter("datagrams", datagrams, GossipStats::datagramsReceived, "direction", "received");
    var bytes = "Bytes of gossip in datagrams and streams, with envelopes";
    counter("bytes", bytes, GossipStats::bytesSent, "direction", "sent");
    counter("bytes", bytes, GossipStats::bytesReceived, "direction", "received");
    var streams = "Streams of gossip";
    counter("streams", streams, GossipStats::streamsOpened, "direction", "opened");
    counter("streams", streams, GossipStats::streamsAccepted, "direction", "accepted");
    for (var why : Rejection.values()) {
      counter(
          "rejected",
          "Rejected datagrams and frames",
          stats -> stats.rejected().getOrDefault(why, 0L),
          "reason",
          why.name().toLowerCase(Locale.ROOT));
    }
    counter("pings", "Pings sent, including retries", s -> s.detection().pings());
    counter("suspicions", "Members that became suspect", s -> s.detection().suspicions());
    counter("refutations", "Refuted suspicions", s -> s.detection().refutations());
    counter("ends", "Members that failed, left or were replaced", s -> s.detection().ends());
    counter("pauses", "Pauses of this process", s -> s.pauses().count());
    counter(
        "paused.seconds", "Total length of the pauses", s -> s.pauses().total().toNanos() / 1e9);
    gauge("suspects", "Members that are suspected now", GossipStats::suspects);
    gauge("news.pending", "Updates waiting to be sent", GossipStats::pendingRumors);
  }

  private void counter(
      String name, String description, ToDoubleFunction<GossipStats> value, String... tags) {
    // A meter references its source weakly, so pass the registry as the source.
    FunctionCounter.builder(
            "roster.gossip." + name, registry, _ -> value.applyAsDouble(latest.get()))
        .description(description)
        .tags(tags)
        .register(registry);
  }

  private void gauge(String name, String description, ToDoubleFunction<GossipStats> value) {
    Gauge.builder("roster.gossip." + name, registry, _ -> value.applyAsDouble(latest.get()))
        .description(description)
        .register(registry);
  }
}
