package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestartLimitTest {

  private static List<Boolean> allowed(RestartLimit limit, long... times) {
    var history = new RestartRule.History();
    return Arrays.stream(times).mapToObj(now -> history.add(now, limit)).toList();
  }

  @Test
  void one_extra_restart_within_the_window_exceeds_the_limit() {
    assertThat(allowed(RestartLimit.of(2, Duration.ofNanos(100)), 0, 50, 100))
        .containsExactly(true, true, false);
  }

  @Test
  void a_restart_leaves_the_window_to_the_nanosecond() {
    var limit = RestartLimit.of(1, Duration.ofSeconds(5));
    long window = limit.window().toNanos();

    assertThat(allowed(limit, 0, window)).containsExactly(true, false);
    assertThat(allowed(limit, 0, window + 1)).containsExactly(true, true);
  }

  @Test
  void restarts_within_the_window_count() {
    for (List<Long> gaps : fiveOf(List.of(0L, 1L, 9L, 10L, 11L))) {
      for (int restarts = 0; restarts <= 4; restarts++) {
        countsWhatIsInsideTheWindow(gaps, RestartLimit.of(restarts, Duration.ofNanos(10)));
      }
    }
  }

  private static List<List<Long>> fiveOf(List<Long> choices) {
    List<List<Long>> all = List.of(List.of());
    for (int i = 0; i < 5; i++) {
      all =
          all.stream()
              .flatMap(
                  some ->
                      choices.stream()
                          .map(one -> Stream.concat(some.stream(), Stream.of(one)).toList()))
              .toList();
    }
    return all;
  }

  private static void countsWhatIsInsideTheWindow(List<Long> gaps, RestartLimit limit) {
    var history = new RestartRule.History();
    var moments = new ArrayList<Long>();
    long now = 0;
    for (long gap : gaps) {
      now += gap;
      moments.add(now);

      long newest = now;
      List<Long> counted = moments.stream().filter(then -> newest - then <= 10).toList();
      assertThat(history.add(now, limit)).isEqualTo(counted.size() <= limit.restarts());
    }
  }

  @Test
  void the_clock_may_wrap_around() {
    var limit = RestartLimit.of(1, Duration.ofSeconds(5));

    assertThat(allowed(limit, Long.MAX_VALUE, Long.MIN_VALUE)).containsExactly(true, false);
  }

  @Test
  void with_a_limit_of_zero_the_first_restart_is_too_many() {
    var limit = RestartLimit.of(0, Duration.ofSeconds(5));

    assertThat(allowed(limit, 0)).containsExactly(false);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 10, 100})
  void one_attempt_more_than_the_limit_fits_into_the_window(int restarts) {
    var limit = RestartLimit.of(restarts, Duration.ofSeconds(5));
    Duration waited = Duration.ZERO;

    for (int failures = 1; failures <= restarts; failures++) {
      waited = waited.plus(limit.backoffAfter(failures));
    }

    assertThat(waited).isLessThan(limit.window());
  }

  @Test
  void the_backoff_grows() {
    var limit = RestartLimit.of(10, Duration.ofMinutes(1));

    assertThat(limit.backoffAfter(1)).isZero();
    assertThat(limit.backoffAfter(3)).isGreaterThan(limit.backoffAfter(2));
    assertThat(limit.backoffAfter(100)).isEqualTo(Duration.ofSeconds(5));
  }

  @Test
  void an_invalid_limit_is_rejected_with_its_value() {
    assertThatThrownBy(() -> RestartLimit.of(-1, Duration.ofSeconds(1)))
        .hasMessage("expected restarts to be zero or more, got: -1");
    assertThatThrownBy(() -> RestartLimit.of(1, Duration.ZERO))
        .hasMessage("expected window to be positive, got: PT0S");
  }
}
