package io.roster.core.machine;

import static io.roster.core.machine.SharedThread.PATIENCE;
import static io.roster.core.machine.SharedThread.RELIEF;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedThreadTest {
  private final ManualThread shared = new ManualThread();
  private final ManualThread spare = new ManualThread();
  private final SharedThread thread = new SharedThread(shared, spare);
  private final List<String> ran = new ArrayList<>();
  private long now;

  private record Queued(long nanos, Runnable task) {}

  private final class ManualThread implements Scheduler {
    final List<Queued> queue = new ArrayList<>();

    @Override
    public void execute(Runnable task) {
      var _ = after(Duration.ZERO, task);
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
      var queued = new Queued(now + delay.toNanos(), task);
      queue.add(queued);
      return () -> queue.remove(queued);
    }

    @Override
    public long nowNanos() {
      return now;
    }

    /** Returns the tasks that this thread runs after so much time. */
    List<String> run(Duration time) {
      now += time.toNanos();
      ran.clear();
      for (int i = 0; i < queue.size(); i++) {
        if (queue.get(i).nanos <= now) {
          queue.remove(i--).task.run();
        }
      }
      return ran;
    }
  }

  private void submit(String name) {
    thread.execute(() -> ran.add(name));
  }

  @Test
  void tasks_run_on_the_shared_thread_and_the_spare_one_goes_back_to_sleep() {
    submit("a");
    assertThat(spare.run(PATIENCE.minusNanos(1))).isEmpty();
    assertThat(shared.run(Duration.ZERO)).containsExactly("a");
    assertThat(spare.run(PATIENCE)).isEmpty();
    assertThat(spare.queue).isEmpty();
  }

  @Test
  void the_spare_thread_takes_over_until_the_shared_one_has_caught_up() {
    submit("a");
    submit("b");
    assertThat(spare.run(PATIENCE)).containsExactly("a", "b");
    assertThat(spare.run(RELIEF)).isEmpty();
    submit("c");
    assertThat(spare.run(Duration.ZERO)).containsExactly("c");

    assertThat(shared.run(Duration.ZERO)).isEmpty();
    submit("d");
    assertThat(spare.run(Duration.ZERO)).isEmpty();
    assertThat(shared.run(Duration.ZERO)).containsExactly("d");
  }

  @Test
  void a_task_that_arrives_during_a_watch_waits_no_longer_than_others() {
    submit("a");
    assertThat(shared.run(PATIENCE.dividedBy(2))).containsExactly("a");
    submit("b");
    assertThat(spare.run(PATIENCE.dividedBy(2))).isEmpty();
    assertThat(spare.run(PATIENCE.dividedBy(2))).containsExactly("b");
  }

  @Test
  void a_timer_does_not_need_the_shared_thread() {
    thread.after(Duration.ofSeconds(5), () -> ran.add("timer"));
    assertThat(spare.run(Duration.ofSeconds(5))).containsExactly("timer");
  }
}
