package io.roster.testkit.drill.internal.stress;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Judges no speed. */
@Timeout(1_200)
@Tag("slow")
@Tag("alone")
class StressDrillsIT {
  @TempDir Path logs;

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void a_burst_hurts_only_its_sender(int voters) throws Exception {
    var verdict = new BurstDrill(List.of(Burst.values()), voters).run(logs, System.err::println);

    verdict.missedTimes().forEach(late -> System.out.println("late: " + late));
    assertThat(verdict.violations()).as(verdict.table()).isEmpty();
  }

  /** The time is too short for the heap to level off. */
  @Test
  void every_round_of_churn_succeeds_and_every_jvm_is_sampled() throws Exception {
    var verdict = new ChurnDrill(Duration.ofSeconds(15), 3).run(logs, System.err::println);

    assertThat(verdict.failedRounds()).isZero();
    assertThat(verdict.samples().getLast().jvms())
        .containsOnlyKeys("n1", "n2", "n3", "clients")
        .allSatisfy((_, usage) -> assertThat(usage.heapBytes()).isPositive());
  }
}
