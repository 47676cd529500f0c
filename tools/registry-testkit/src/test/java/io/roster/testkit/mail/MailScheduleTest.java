package io.roster.testkit.mail;

import io.roster.core.process.ProcessSystem;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates one bank per seed; {@code -Dsim.seed=42} repeats a run. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MailScheduleTest {

  private static final Duration PERIOD = Duration.ofSeconds(2);

  @AutoClose private final ProcessSystem system = ProcessSystem.local("bank");

  static LongStream seeds() {
    return SeedRange.seeds(100);
  }

  /** The {@link BankAudit} checks each write as it happens. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void calls_sends_and_timers_are_applied_exactly_once(long seed) {
    var kinds = List.of(MailSim.Fault.values());
    FaultSchedule<MailSim.Fault> faults =
        seed % 10 == 0
            ? new FaultSchedule<>(List.of())
            : FaultSchedule.random(
                new SplittableRandom(seed),
                kinds,
                PERIOD,
                Duration.ofMillis(300),
                Duration.ofSeconds(1));
    faults.check(
        seed,
        (simulation, schedule) -> {
          var world = new MailSim(simulation, system);
          boolean hasFaults = !schedule.faults().isEmpty();
          schedule.run(simulation, world::inject);
          simulation.runFor(hasFaults ? Duration.ofMillis(300) : PERIOD);
          world.settleAndCheck();
          // A key lasts for a day at most, and a receipt whose release was lost for a year.
          world.checkDeletedRowsGoWithin(Duration.ofDays(hasFaults ? 367 : 1));
        });
  }
}
