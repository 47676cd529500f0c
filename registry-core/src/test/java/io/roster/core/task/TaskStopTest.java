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

/** Stopping and ignoring tasks. */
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
  void stopping_a_completed_task_returns_its_value() {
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
  void a_task_can_be_stopped_after_await_times_out() {
    node.inProcess(
        _ -> {
          Task<Integer> task = Task.async(system(), TaskStopTest::forever);
          task.await(SHORT);

          assertThat(task.shutdown()).isEmpty();
          assertThat(system().isAlive(task.pid())).isFalse();
        });
  }

  @Test
  void tasks_can_be_stopped_after_await_all_times_out() {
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
  void stopping_an_abandoned_dead_task_returns_no_process() {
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
  void only_kill_reports_an_earlier_shutdown() {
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
  void every_stop_method_returns_an_available_value() {
    for (Function<Task<Integer>, Optional<TaskResult<Integer>>> end :
        List.<Function<Task<Integer>, Optional<TaskResult<Integer>>>>of(
            Task::shutdown, Task::kill, Task::ignore)) {
      Task<Integer> task = Task.async(system(), () -> 1);
      system().awaitExit(task.pid(), LONG);

      assertThat(end.apply(task)).contains(new TaskResult.Done<>(1));
    }
  }

  @Test
  void an_ignored_task_runs_unlinked_and_its_result_is_dropped() {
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
  void ignore_returns_a_result_only_once() {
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
