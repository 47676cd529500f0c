package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyClockTest {

  @ParameterizedTest
  @ValueSource(longs = {0, 30_000, -30_000})
  void a_step_of_the_time_of_day_is_followed_gradually(long stepMillis) {
    var nanos = new AtomicLong(-7);
    var timeOfDay = new AtomicLong(1_800_000_000_000L);
    var clock = new SteadyClock(nanos::get, timeOfDay::get);
    assertThat(clock.currentTimeMillis()).isEqualTo(timeOfDay.getAndAdd(stepMillis));

    for (int second = 0; second < 600; second++) {
      long before = clock.currentTimeMillis();
      nanos.addAndGet(1_000_000_000);
      timeOfDay.addAndGet(1_000);
      assertThat(clock.currentTimeMillis() - before).isBetween(950L, 1_050L);
    }

    assertThat(clock.currentTimeMillis()).isEqualTo(timeOfDay.get());
  }
}
