package io.roster.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.testkit.sim.FaultSchedule.Fault;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
  private final Fault<String> pause = new Fault<>("pause", 100, 500, 0, 0);
  private final Fault<String> crash = new Fault<>("crash", 300, 10, 0, 0);
  private final FaultSchedule<String> schedule =
      new FaultSchedule<>(
          List.of(
              new Fault<>("pause", 0, 50, 0, 0), pause, new Fault<>("cut", 200, 500, 0, 0), crash));

  @Test
  void a_failing_schedule_shrinks_to_the_faults_that_cause_the_failure() {
    assertThatThrownBy(() -> schedule.check(7, FaultScheduleTest::failOnCrashDuringPause))
        .hasMessageContainingAll("-Dsim.seed=7 fails with " + List.of(pause, crash), "active: ");
  }

  @Test
  void a_failure_that_does_not_repeat_is_still_reported() {
    var runs = new AtomicInteger();
    assertThatThrownBy(
            () -> schedule.check(7, (_, _) -> assertThat(runs.getAndIncrement()).isPositive()))
        .hasMessageContaining("not deterministic");
  }

  private static void failOnCrashDuringPause(Simulation simulation, FaultSchedule<String> faults) {
    var active = new HashSet<String>();
    simulation.invariant(
        "no overlap", () -> assertThat(active.containsAll(List.of("pause", "crash"))).isFalse());
    faults.run(
        simulation,
        fault -> {
          active.add(fault.kind());
          simulation.note(() -> "active: " + active);
          return () -> active.remove(fault.kind());
        });
  }
}
