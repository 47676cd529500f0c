package io.roster.bench.stress;

import io.roster.bench.Group;
import io.roster.bench.Unit;
import io.roster.bench.Workload;

/** Overload scenarios with absolute bounds. */
public final class StressWorkloads {

  /** Two Linux time slices, in milliseconds. The OS scheduler alone can cause this delay. */
  private static final int NO_DELAY = 6;

  /** In milliseconds. */
  private static final int BOUNDED_DELAY = 100;

  private StressWorkloads() {}

  public static Group group() {
    return Group.of(
        "stress",
        Workload.single(
                "hot key of 150,000, 10,000 joins and leaves a second: behind",
                Unit.MILLISECONDS,
                HotKey::batch)
            .atMost(HotKey.BATCH_MILLIS),
        repeated("call behind 100,000 messages, times one behind 1,000", Unit.TIMES, Backlog::ahead)
            .atMost(Backlog.FACTOR),
        repeated(
                "call with 100,000 messages of one's own, times one with none",
                Unit.TIMES,
                Backlog::own)
            .atMost(2),
        milliseconds("handlers computing on all cores: delay of timers, p99", Computing::timers)
            .atMost(NO_DELAY),
        milliseconds(
                "handlers computing on all cores: delay of platform servers, p99",
                Computing::platformServers)
            .atMost(NO_DELAY),
        milliseconds(
                "handlers computing on all cores: delay of membership, p99", Computing::membership)
            .atMost(NO_DELAY),
        Workload.single(
                "handlers computing on all cores: delay of other processes, worst",
                Unit.MILLISECONDS,
                Computing::otherProcesses)
            .atMost(BOUNDED_DELAY),
        milliseconds("10,000 handlers blocked: delay of other processes, p99", Blocked::others)
            .atMost(NO_DELAY),
        Workload.single("heap growth after 10,000,000 messages", Unit.BYTES, Backlog::growth)
            .atMost(Backlog.GROWTH_BYTES));
  }

  private static Workload milliseconds(String title, Workload.Round round) {
    return repeated(title, Unit.MILLISECONDS, round);
  }

  private static Workload repeated(String title, Unit unit, Workload.Round round) {
    return Workload.of(title, unit, effort -> effort.repeatSlow(() -> round.measure(effort)));
  }
}
