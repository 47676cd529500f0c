package io.roster.node.cli.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StartWatchTest {
  @Test
  void an_idle_command_is_given_up_soon() {
    assertThat(lastSecond(_ -> 0)).isEqualTo(16);
    assertThat(lastSecond(second -> 1_000 * Math.min(second, 5) + 20 * second)).isEqualTo(21);
  }

  @Test
  void a_start_with_a_tenth_of_a_core_gets_three_minutes_even_after_a_build_has_exited() {
    assertThat(lastSecond(second -> 100 * (second % 60))).isEqualTo(181);
  }

  private static int lastSecond(IntUnaryOperator cpuMillis) {
    var watch = new StartWatch();
    return IntStream.range(0, 1_000)
        .filter(
            it -> watch.isOver(Duration.ofSeconds(it), Duration.ofMillis(cpuMillis.applyAsInt(it))))
        .findFirst()
        .orElseThrow();
  }
}
