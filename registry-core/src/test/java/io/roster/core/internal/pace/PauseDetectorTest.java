package io.roster.core.internal.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {
  @Test
  void only_a_timer_that_is_later_than_the_tolerance_shows_a_pause() {
    var pauses = new PauseDetector(10);

    assertThat(pauses.detect(100, 110)).isZero();
    assertThat(pauses.detect(Long.MAX_VALUE, -100)).isZero();
    assertThat(pauses.detect(200, 211)).isEqualTo(11);
    assertThat(pauses.pausedNanos()).isEqualTo(11);
  }

  @Test
  void the_awake_clock_skips_a_pause() {
    var real = new AtomicLong(7);
    var clock = PauseDetector.awakeClock(real::get, 100);

    real.addAndGet(60_000);
    assertThat(clock.nowNanos()).isEqualTo(100);
    real.addAndGet(5);
    assertThat(clock.nowNanos()).isEqualTo(105);
  }
}
