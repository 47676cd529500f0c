package io.roster.node.http.internal;

import com.google.common.collect.Comparators;
import io.javalin.http.HandlerType;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.net.wire.RegistryReply;
import io.roster.node.http.internal.HttpFailure.Code;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.leases.internal.NameDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Serves the names with an address to the {@code http_sd_config} of Prometheus. That keeps its
 * targets after a failure and drops those that a list lacks, so any doubt is a failure here.
 * Thread-safe.
 */
final class PrometheusRoute {
  private static final Logger LOG = Loggers.of(PrometheusRoute.class);

  static final int BYTES_MAX = 8 << 20;
  private static final int PAGE = 1_000;
  private static final Duration WARNING_GAP = Duration.ofMinutes(10);

  /** A target takes about this many times the heap of its JSON. */
  private static final int HEAP_FACTOR = 4;

  private final NameDirectory directory;
  private final Supplier<Duration> sinceReady;
  private final Duration grace;
  private final LogLimit warnings;

  PrometheusRoute(NameDirectory directory, Supplier<Duration> sinceReady, Duration grace) {
    this.directory = directory;
    this.sinceReady = sinceReady;
    this.grace = grace;
    warnings = new LogLimit(() -> sinceReady.get().toNanos(), WARNING_GAP);
  }

  HttpRoute route() {
    return new HttpRoute(
        HandlerType.GET, "/v1/prometheus", List.of(Verb.FIND), List.of("prefix"), this::answer);
  }

  private void answer(PortRequest request) throws IOException {
    String prefix = LookupRoutes.prefix(request);
    Backlog backlog = request.backlogs().get();
    var held = new AtomicLong();
    LongConsumer reserve =
        bytes -> {
          if (!backlog.tryAdd(bytes)) {
            throw Code.OVERLOADED.because("the node has no room for the list of targets");
          }
          held.addAndGet(bytes);
        };
    List<ScrapeTarget> targets;
    try {
      targets = collect(after -> page(prefix, request.token(), after), reserve, this::warn);
    } finally {
      backlog.release(held.get());
    }
    request.respond(200, targets);
  }

  private List<RegistryReply.Entry> page(String prefix, HttpToken token, String after) {
    var page = PortRequest.valid(() -> directory.names(prefix, token.stems(), after, PAGE));
    // After the read, because the quorum can return during it.
    Duration left = grace.minus(Comparators.min(sinceReady.get(), directory.sinceCaughtUp()));
    if (left.isPositive()) {
      throw Code.UNAVAILABLE.because(
          "the node has just started or regained the quorum, and waits %d s more for services to return"
              .formatted(left.toSeconds() + 1));
    }
    return page;
  }

  /**
   * Returns the targets of all pages, or throws.
   *
   * @param reserve takes heap from the budget, or throws
   * @param onUnusable gets each name that is left out although it has an address
   */
  static List<ScrapeTarget> collect(
      Function<String, List<RegistryReply.Entry>> pageAfter,
      LongConsumer reserve,
      Consumer<String> onUnusable) {
    var targets = new ArrayList<ScrapeTarget>();
    long total = 0;
    for (var page = pageAfter.apply("");
        !page.isEmpty();
        page = pageAfter.apply(page.getLast().name())) {
      for (RegistryReply.Entry entry : page) {
        var target = ScrapeTarget.of(entry.name(), entry.metadata());
        if (target.isPresent()) {
          long bytes = PortRequest.line(target.get()).length;
          total += bytes;
          reserve.accept(HEAP_FACTOR * bytes);
          targets.add(target.get());
        } else if (entry.metadata().containsKey(ScrapeTarget.ADDRESS)) {
          onUnusable.accept(entry.name());
        }
      }
      if (total > BYTES_MAX) {
        throw Code.TOO_LARGE.expected(
            "at most " + BYTES_MAX + " bytes of targets", "more; use longer prefixes");
      }
    }
    return targets;
  }

  /** Leaves the address out, because it may hold a password. */
  private void warn(String name) {
    if (warnings.allows()) {
      LOG.warn(
          "name {} is no target for Prometheus: expected host:port or an HTTP URL as its address",
          PortRequest.JSON.toJson(name));
    }
  }
}
