package io.roster.bench.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.bench.Rounds;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RoundSeriesTest {

  @Test
  void series_take_turns_and_a_failure_ends_only_its_own() throws Exception {
    var turn = new AtomicInteger();
    var sound = new RoundSeries<>("sound", () -> {}, turn::incrementAndGet);
    var failing =
        new RoundSeries<Integer>(
            "failing",
            () -> {},
            () -> {
              throw new IOException("turn " + turn.incrementAndGet());
            });

    var _ = RoundSeries.alternate(List.of(sound, failing), 3, _ -> {});

    assertThat(sound.of(it -> it)).isEqualTo(Rounds.of(1, 3, 4));
    assertThatThrownBy(() -> failing.of(it -> it)).hasMessage("turn 2");
  }
}
