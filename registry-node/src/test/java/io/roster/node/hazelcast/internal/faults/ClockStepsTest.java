package io.roster.node.hazelcast.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClockStepsTest {

  private long elapsedMillis;
  private long offsetMillis = 1_800_000_000_000L;
  private int pauses;
  private final List<Long> reported = new ArrayList<>();
  private final ClockSteps steps =
      new ClockSteps(() -> elapsedMillis * 1_000_000, this::timeOfDay, reported::add);

  private long timeOfDay() {
    elapsedMillis += pauses > 0 ? 5_000 : 0;
    long now = elapsedMillis + offsetMillis;
    elapsedMillis += pauses-- > 0 ? 5_000 : 0;
    return now;
  }

  @Test
  void each_step_is_reported_once() {
    for (long step : new long[] {30_000, 0, -86_400_000, 0}) {
      elapsedMillis += 7_000;
      offsetMillis += step;
      steps.check();
    }

    assertThat(reported).containsExactly(30_000L, -86_400_000L);
  }

  @Test
  void small_steps_add_up() {
    for (int i = 0; i < 3; i++) {
      offsetMillis += ClockSteps.STEP_MILLIS_MIN / 2;
      steps.check();
    }

    assertThat(reported).containsExactly(ClockSteps.STEP_MILLIS_MIN);
  }

  @Test
  void a_pause_between_two_readings_is_no_step() {
    pauses = 3;

    steps.check();

    assertThat(reported).isEmpty();
  }
}
