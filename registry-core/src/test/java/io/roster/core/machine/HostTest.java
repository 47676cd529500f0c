package io.roster.core.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

class HostTest {
  private record Queued(long nanos, long order, Runnable task) {}

  private final PriorityQueue<Queued> queue =
      new PriorityQueue<>(Comparator.comparingLong(Queued::nanos).thenComparingLong(Queued::order));
  private final List<String> performed = new ArrayList<>();
  private final Host<String, String> host =
      new Host<>(new Words(), new ManualScheduler(), this::perform);
  private long now;
  private long submitted;
  private long wakeNanos = Machine.NEVER;

  /** Turns each word of an input into an effect. */
  private final class Words implements Machine<String, String> {
    @Override
    public List<String> handle(String input, long nowNanos) {
      return List.of(input.split(" "));
    }

    @Override
    public List<String> tick(long nowNanos) {
      wakeNanos = NEVER;
      return List.of("tick@" + nowNanos);
    }

    @Override
    public long wakeNanos() {
      return wakeNanos;
    }
  }

  private final class ManualScheduler implements Scheduler {
    @Override
    public void execute(Runnable task) {
      var _ = after(Duration.ZERO, task);
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
      var queued = new Queued(now + delay.toNanos(), submitted++, task);
      queue.add(queued);
      return () -> queue.remove(queued);
    }

    @Override
    public long nowNanos() {
      return now;
    }
  }

  private void perform(String effect) {
    switch (effect) {
      case "fail" -> throw new IllegalStateException(effect);
      case "reenter" -> host.handle("inner");
      default -> performed.add(effect);
    }
  }

  private void runAll() {
    while (!queue.isEmpty()) {
      var next = queue.remove();
      now = next.nanos;
      next.task.run();
    }
  }

  @Test
  void an_earlier_deadline_replaces_the_timer() {
    wakeNanos = 900;
    host.handle("a");
    wakeNanos = 100;
    host.handle("b");
    runAll();

    assertThat(performed).containsExactly("a", "b", "tick@100");
  }

  @Test
  void a_past_deadline_ticks_after_the_queued_inputs_and_before_later_ones() {
    host.send("b");
    wakeNanos = -2;
    host.handle("a");
    host.send("c");
    wakeNanos = -1;
    runAll();

    assertThat(performed).containsExactly("a", "b", "tick@0", "c");
  }

  @Test
  void a_failed_effect_cancels_neither_later_effects_nor_the_timer() {
    wakeNanos = 5;
    assertThatThrownBy(() -> host.handle("a fail b")).hasMessage("fail");
    runAll();

    assertThat(performed).containsExactly("a", "b", "tick@5");
  }

  @Test
  void effects_of_a_nested_input_follow_the_pending_effects() {
    host.handle("reenter outer");

    assertThat(performed).containsExactly("outer", "inner");
  }
}
