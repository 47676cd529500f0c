package io.roster.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimSchedulerTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Simulation simulation = new Simulation(1);
  private final SimScheduler node = new SimScheduler(simulation);
  private final List<String> ran = new ArrayList<>();

  @Test
  void a_task_does_not_run_inside_another() {
    node.execute(
        () -> {
          node.execute(() -> ran.add("inner"));
          ran.add("outer");
        });
    simulation.runFor(SECOND);
    assertThat(ran).containsExactly("outer", "inner");
  }

  @Test
  void a_pause_delays_tasks_and_timers_and_keeps_the_order_of_tasks() {
    node.pause();
    node.execute(() -> ran.add("a"));
    node.execute(() -> ran.add("b"));
    var _ = node.after(SECOND, () -> ran.add("timer"));
    var cancelled = node.after(SECOND, () -> ran.add("cancelled"));
    simulation.runFor(SECOND);
    assertThat(ran).isEmpty();

    assertThat(cancelled.cancel()).isTrue();
    node.resume();
    node.execute(() -> ran.add("c"));
    simulation.runFor(SECOND);
    assertThat(ran).hasSize(4).contains("timer").containsSubsequence("a", "b", "c");
  }

  @Test
  void a_crash_drops_tasks_and_timers() {
    node.execute(() -> ran.add("task"));
    var _ = node.after(SECOND, () -> ran.add("timer"));
    node.crash();
    simulation.runFor(SECOND);
    assertThat(ran).isEmpty();
  }
}
