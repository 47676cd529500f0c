package io.roster.node.http.internal;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.roster.node.common.internal.meters.NodeMeters;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Counts and times requests. Labels come from the routes, never from a request. Thread-safe. */
final class HttpMeters {

  private static final Labels NO_ROUTE = new Labels("none", "none");

  private record Labels(String method, String route) {}

  private record Outcome(Labels labels, int status) {}

  private final MeterRegistry registry;
  private final Map<Outcome, Counter> counters = new ConcurrentHashMap<>();
  private final Map<Labels, Timer> timers = new ConcurrentHashMap<>();

  HttpMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  void record(HttpRoute route, int status, long nanos) {
    var labels = new Labels(route.method().name(), route.path());
    timers.computeIfAbsent(labels, this::timer).record(nanos, TimeUnit.NANOSECONDS);
    counters.computeIfAbsent(new Outcome(labels, status), this::counter).increment();
  }

  void recordWithoutRoute(int status) {
    counters.computeIfAbsent(new Outcome(NO_ROUTE, status), this::counter).increment();
  }

  private Counter counter(Outcome outcome) {
    return Counter.builder("roster.http.requests")
        .description("Requests to the HTTP port that have ended")
        .tags("method", outcome.labels.method, "route", outcome.labels.route)
        .tag("status", Integer.toString(outcome.status))
        .register(registry);
  }

  private Timer timer(Labels labels) {
    return Timer.builder("roster.http.request.duration")
        .description("Time of requests to the HTTP port, including waits and whole watches")
        .tags("method", labels.method, "route", labels.route)
        .serviceLevelObjectives(NodeMeters.BUCKETS.toArray(Duration[]::new))
        .register(registry);
  }
}
