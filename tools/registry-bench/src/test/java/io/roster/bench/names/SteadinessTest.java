package io.roster.bench.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.names.Steadiness.Window;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class SteadinessTest {

  @Test
  void six_level_windows_are_steady_and_five_are_too_few() {
    assertThat(Steadiness.isSteady(windows(SteadinessTest::both, 100, 100, 100, 102, 102, 102)))
        .isTrue();
    assertThat(Steadiness.isSteady(windows(SteadinessTest::both, 100, 100, 100, 100, 100)))
        .isFalse();
  }

  @Test
  void either_rate_that_still_rises_prolongs_the_warm_up() {
    double[] rising = {100, 100, 100, 105, 105, 105};

    assertThat(Steadiness.isSteady(windows(rate -> new Window(rate, 1, 0), rising))).isFalse();
    assertThat(Steadiness.isSteady(windows(rate -> new Window(1, rate, 0), rising))).isFalse();
  }

  @Test
  void one_slow_window_does_not_hide_a_rise() {
    assertThat(Steadiness.isSteady(windows(SteadinessTest::both, 100, 100, 100, 120, 130, 10)))
        .isFalse();
  }

  @Test
  void a_plateau_is_not_steady_while_the_compilers_are_busy() {
    assertThat(Steadiness.isSteady(windows(rate -> new Window(rate, rate, 0.5), 1, 1, 1, 1, 1, 1)))
        .isFalse();
  }

  private static Window both(double rate) {
    return new Window(rate, rate, 0);
  }

  private static List<Window> windows(DoubleFunction<Window> window, double... rates) {
    return DoubleStream.of(rates).mapToObj(window).toList();
  }
}
