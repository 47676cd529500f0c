package io.roster.node.fleet.internal.host.job;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.function.ToIntFunction;

/** The metrics of one job type on one node. Thread-safe. */
final class JobMeters {

  final Counter returned;
  final Counter threw;
  final Counter timedOut;
  final Counter givenUp;
  final Timer duration;

  volatile JobCounts counts;

  private final MeterRegistry registry;
  private final String type;

  JobMeters(MeterRegistry registry, String type) {
    this.registry = registry;
    this.type = type;
    counts = new JobCounts(type, 0, 0, 0, 0, false);
    returned = attempts("returned");
    threw = attempts("threw");
    timedOut = attempts("timed-out");
    givenUp =
        Counter.builder("roster.job.given.up")
            .description("Jobs that have ended with their final failure")
            .tag("type", type)
            .register(registry);
    duration =
        Timer.builder("roster.job.duration")
            .description("Time from the start of an attempt to the end of its code")
            .tag("type", type)
            .register(registry);
    gauge("waiting", JobCounts::waiting);
    gauge("running", JobCounts::running);
    gauge("timed-out", JobCounts::timedOut);
    gauge("unreadable", JobCounts::unreadable);
  }

  private Counter attempts(String result) {
    return Counter.builder("roster.job.attempts")
        .description("Attempts of jobs that have ended on this node")
        .tags("type", type, "result", result)
        .register(registry);
  }

  private void gauge(String state, ToIntFunction<JobCounts> count) {
    var _ =
        Gauge.builder("roster.jobs", () -> count.applyAsInt(counts))
            .description("Jobs of this node, without those that wait for a retry")
            .tags("type", type, "state", state)
            .register(registry);
  }
}
