package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FirstMinuteTest {
  private long seconds;
  private final FirstMinute early = new FirstMinute(() -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void the_rest_of_a_warm_up_counts_for_neither_figure() throws Exception {
    assertThat(early.measure(Duration.ofSeconds(100), 2, this::round))
        .isEqualTo(Rounds.of(125, 150).withFirstMinute(Rounds.of(25, 50)));
  }

  @Test
  void without_a_warm_up_there_is_no_first_minute() throws Exception {
    assertThat(early.measure(Duration.ZERO, 1, this::round)).isEqualTo(Rounds.of(25));
  }

  @Test
  void a_slow_system_keeps_its_first_round() {
    seconds = 70;
    early.add("list", 1);
    early.add("list", 2);

    assertThat(early.of("list")).isEqualTo(Rounds.of(1));
  }

  private double round() {
    seconds += 25;
    return (double) seconds;
  }
}
