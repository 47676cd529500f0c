package io.roster.core.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Who ends when a task is stopped, and what its owner is told. */
@Timeout(60)
class TaskStopTest {

  private static final Duration LONG = LocalNode.DEADLINE;
  private static final Duration SHORT = Duration.ofMillis(5);

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessSystem system() {
    return node.system();
  }

  private static Integer forever() throws InterruptedException {
    new CountDownLatch(1).await();
    return 0;
  }

  @Test
  void to_stop_a_completed_task_ends_nobody_and_gives_its_value() {
    node.inProcess(
        self -> {
          Task<Integer> task = Task.completed(system(), 1);

          assertThat(task.kill()).contains(new TaskResult.Done<>(1));
          assertThat(task.shutdown()).contains(new TaskResult.Done<>(1));
          assertThat(system().isAlive(task.pid())).isFalse();
          assertThat(system().isAlive(self.pid())).isTrue();
        });
  }

  @Test
  void a_task_that_was_awaited_in_vain_can_still_be_stopped() {
    node.inProcess(
        _ -> {
          Task<Integer> task = Task.async(system(), TaskStopTest::forever);
          task.await(SHORT);

          assertThat(task.shutdown()).isEmpty();
          assertThat(system().isAlive(task.pid())).isFalse();
        });
  }

  @Test
  void tasks_that_were_awaited_in_vain_together_can_still_be_stopped() {
    node.inProcess(
        _ -> {
          Task<Integer> first = Task.async(system(), TaskStopTest::forever);
          Task<Integer> second = Task.async(system(), TaskStopTest::forever);
          Task.awaitAll(List.of(first, second), SHORT);

          assertThat(first.shutdown()).isEmpty();
          assertThat(second.kill()).contains(new TaskResult.Exited<>(ExitReason.killed()));
          assertThat(system().isAlive(first.pid())).isFalse();
        });
  }

  @Test
  void a_task_that_was_given_up_and_then_ended_is_not_there_any_more() {
    node.inProcess(
        _ -> {
          Task<Object> task = Task.async(system(), self -> self.receive());
          task.await(SHORT);
          system().send(task.pid(), "go");
          system().awaitExit(task.pid(), LONG);

          assertThat(task.shutdown()).contains(new TaskResult.Exited<>(ExitReason.noProcess()));
        });
  }

  @Test
  void a_task_that_had_ended_by_shutdown_has_nothing_to_tell_unless_it_is_killed() {
    node.inProcess(
        self -> {
          self.trapExits(true);
          Task<Object> task = Task.async(system(), its -> its.receive());
          system().exit(task.pid(), ExitReason.shutdown());

          assertThat(task.shutdown()).isEmpty();
          assertThat(task.kill()).contains(new TaskResult.Exited<>(ExitReason.shutdown()));
        });
  }

  @Test
  void a_value_that_has_come_is_told_by_whatever_ends_the_task() {
    for (Function<Task<Integer>, Optional<TaskResult<Integer>>> end :
        List.<Function<Task<Integer>, Optional<TaskResult<Integer>>>>of(
            Task::shutdown, Task::kill, Task::ignore)) {
      Task<Integer> task = Task.async(system(), () -> 1);
      system().awaitExit(task.pid(), LONG);

      assertThat(end.apply(task)).contains(new TaskResult.Done<>(1));
    }
  }

  @Test
  void a_task_that_is_let_go_runs_on_without_a_link_and_its_end_is_dropped() {
    var end = new Probe<ExitReason>();
    node.inProcess(
        self -> {
          Task<Object> task =
              Task.async(
                  system(),
                  its -> {
                    its.receive();
                    throw new IllegalStateException("late");
                  });

          assertThat(task.ignore()).isEmpty();
          system().whenExited(task.pid(), end::put);
          self.send(task.pid(), "go");

          assertThat(end.next()).isInstanceOf(ExitReason.Crashed.class);
          assertThat(task.await(Duration.ZERO)).isInstanceOf(TaskResult.TimedOut.class);
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  @Test
  void a_result_that_was_told_by_letting_go_is_not_told_again() {
    Task<Integer> task = Task.async(system(), () -> 1);
    system().awaitExit(task.pid(), LONG);

    assertThat(task.ignore()).contains(new TaskResult.Done<>(1));
    assertThat(task.await(SHORT)).isEqualTo(new TaskResult.TimedOut<>(SHORT));
    assertThat(task.poll(SHORT)).isEmpty();
    assertThat(task.ignore()).isEmpty();
  }

  @Test
  void a_killed_task_leaves_no_message_though_it_traps_exits() {
    node.inProcess(
        self -> {
          self.trapExits(true);
          var traps = new Probe<Boolean>();
          Task<Integer> task =
              Task.async(
                  system(),
                  its -> {
                    traps.put(its.trapExits(true));
                    return forever();
                  });
          traps.next();

          assertThat(task.kill()).contains(new TaskResult.Exited<>(ExitReason.killed()));
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }
}
