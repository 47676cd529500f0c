package io.roster.node.hazelcast.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TurnsTest {

  private final AtomicLong nanos = new AtomicLong();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final Turns turns = new Turns(2, nanos::get, timers::add);
  private final List<Turns.Turn> started = new ArrayList<>();

  @BeforeEach
  void askForFive() {
    IntStream.range(0, 5).forEach(_ -> turns.await(started::add));
  }

  @Test
  void each_turn_that_ends_lets_one_more_begin() {
    assertThat(started).hasSize(2);

    started.getLast().end();

    assertThat(started).hasSize(3);
  }

  @Test
  void turns_that_never_end_hold_the_others_up_only_briefly() {
    for (int expected : List.of(4, 5)) {
      nanos.addAndGet(Turns.LONG.toNanos());
      timers.remove().run();

      assertThat(started).hasSize(expected);
    }
    assertThat(timers).isEmpty();
  }
}
