package io.roster.core.internal.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogLimitTest {
  private long nanos;
  private final LogLimit limit = new LogLimit(() -> nanos, Duration.ofNanos(10));

  @Test
  void each_kind_is_logged_once_in_an_interval() {
    assertThat(logged(() -> limit.allows("a"), 0, 9, 10, 19, 50, 51)).containsExactly(0L, 10L, 50L);
    assertThat(limit.allows("b")).isTrue();
  }

  @Test
  void a_series_ends_only_after_an_interval_without_its_kind() {
    assertThat(logged(() -> limit.startsSeries("a"), 0, 9, 18, 28)).containsExactly(0L, 28L);
  }

  @Test
  void the_oldest_series_is_forgotten_at_the_limit() {
    limit.startsSeries("oldest");
    nanos++;
    IntStream.range(0, LogLimit.KINDS_MAX).forEach(i -> limit.startsSeries("kind " + i));

    assertThat(limit.startsSeries("kind 0")).isFalse();
    assertThat(limit.startsSeries("oldest")).isTrue();
  }

  private List<Long> logged(BooleanSupplier event, long... times) {
    var logged = new ArrayList<Long>();
    for (long time : times) {
      nanos = time;
      if (event.getAsBoolean()) {
        logged.add(time);
      }
    }
    return logged;
  }
}
