package io.roster.testkit.shards;

import io.roster.testkit.shards.ShardsSim.Kind;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates one bank per seed; {@code -Dsim.seed=42} repeats a run. */
class MailScheduleTest {

  private static final Duration PERIOD = Duration.ofSeconds(2);

  /** Faults that stop nodes are rarer, so that the bank works most of the time. */
  private static final List<Object> KINDS =
      Stream.of(
              EnumSet.complementOf(EnumSet.of(Kind.LOSE)),
              Collections.nCopies(2, Kind.KILL_PROCESS),
              Collections.nCopies(2, Kind.STORE_FLAKY),
              Stream.of(MailSim.Fault.values()).flatMap(it -> Stream.of(it, it, it)).toList())
          .<Object>flatMap(Collection::stream)
          .toList();

  static LongStream seeds() {
    return SeedRange.seeds(100);
  }

  /** The {@link BankAudit} checks each write as it happens. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void calls_sends_and_timers_are_applied_exactly_once(long seed) {
    FaultSchedule<Object> faults =
        seed % 10 == 0
            ? new FaultSchedule<>(List.of())
            : FaultSchedule.random(
                new SplittableRandom(seed),
                KINDS,
                PERIOD,
                Duration.ofMillis(300),
                Duration.ofMillis(1_500));
    faults.check(
        seed,
        (simulation, schedule) -> {
          var world = new MailSim(new ShardsSim(simulation, new ShardsSim.Plan(3, true)));
          boolean hasFaults = !schedule.faults().isEmpty();
          schedule.run(simulation, world::inject);
          simulation.runFor(hasFaults ? Duration.ofMillis(300) : PERIOD);
          world.settleAndCheck();
          // A key lasts for a day at most, and a receipt whose release was lost for a year.
          world.checkDeletedRowsGoWithin(
              Duration.ofDays(hasFaults || world.hasDroppedRelease() ? 367 : 1));
        });
  }
}
