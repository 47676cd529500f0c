package io.roster.testkit.drill.internal.stress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChurnVerdictTest {
  private static final long MB = 1 << 20;
  private static final Usage LEVEL = new Usage(40 * MB, 80, 130);

  /** Fifteen samples of a level node and of {@code n2}. */
  private static ChurnVerdict verdict(int roundsPerSample, int failed, IntFunction<Usage> n2) {
    return new ChurnVerdict(
        failed,
        IntStream.rangeClosed(1, 15)
            .mapToObj(
                i ->
                    new ChurnVerdict.Sample(
                        i, i * roundsPerSample, Map.of("n1", LEVEL, "n2", n2.apply(i))))
            .toList());
  }

  @Test
  void growth_in_the_first_third_and_a_single_peak_pass() {
    var verdict =
        verdict(120, 18, i -> new Usage((i == 14 ? 60 : 30 + Math.min(i, 5)) * MB, 80, 9));

    assertThat(verdict.isPass()).isTrue();
  }

  @Test
  void a_heap_that_rises_and_falls_passes() {
    assertThat(verdict(120, 0, i -> new Usage((40 + i % 8) * MB, 80, 130)).isPass()).isTrue();
  }

  @Test
  void each_figure_that_keeps_growing_fails() {
    var verdict = verdict(120, 0, i -> new Usage(i * MB / 2, 3L * i, 4L * i));

    assertThat(verdict.complaints())
        .containsExactly(
            "n2 still grew by 1536 kB of heap",
            "n2 still grew by 9 threads",
            "n2 still grew by 12 descriptors");
    assertThat(verdict.toJson()).contains("\"verdict\":\"fail\"", "9 threads");
  }

  @Test
  void a_short_run_cannot_hide_its_growth() {
    assertThat(verdict(1, 0, i -> new Usage(i * MB / 10, 80, 130)).isPass()).isFalse();
  }

  @Test
  void rounds_that_fail_prove_nothing() {
    assertThat(verdict(120, 19, _ -> LEVEL).complaints())
        .containsExactly("19 of 1800 rounds failed");
  }
}
