package io.roster.demo.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PaceTest {

  private static final Pace PACE = new Pace(Duration.ofSeconds(4));

  @Test
  void posts_are_not_throttled_without_a_change() {
    assertThat(PACE.gap(false, 1)).isZero();
  }

  @Test
  void posts_are_spread_while_the_cluster_changes() {
    assertThat(PACE.gap(true, 2000)).isEqualTo(Duration.ofMillis(2));
    assertThat(PACE.gap(true, 100)).isEqualTo(Duration.ofMillis(40));
  }

  @Test
  void the_delay_has_an_upper_limit() {
    assertThat(PACE.gap(true, 1)).isEqualTo(Duration.ofMillis(500));
    assertThat(PACE.gap(true, 0)).isEqualTo(Duration.ofMillis(500));
  }
}
