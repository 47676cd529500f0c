package io.roster.core.internal.pace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharedTicksTest {

  @Test
  void parts_that_start_at_any_time_tick_together_from_the_second_tick() {
    for (long start = -400; start < 400; start++) {
      assertThat(SharedTicks.next(SharedTicks.next(start, 400), 400) % 400)
          .as("from %d", start)
          .isZero();
    }
  }

  @Test
  void no_gap_is_longer_than_the_period_or_shorter_than_half_of_it() {
    for (long now = -400; now < 400; now++) {
      assertThat(SharedTicks.next(now, 400) - now).as("at %d", now).isBetween(200L, 400L);
    }
  }
}
