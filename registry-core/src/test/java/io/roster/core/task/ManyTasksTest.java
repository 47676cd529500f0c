package io.roster.core.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Waiting for several tasks. */
@Timeout(60)
class ManyTasksTest {

  private static final Duration LONG = LocalNode.DEADLINE;
  private static final Duration SHORT = Duration.ofMillis(5);

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessSystem system() {
    return node.system();
  }

  /** Returns the first message that it receives. */
  private Task<Object> waiting() {
    return Task.async(system(), self -> self.receive());
  }

  private static Optional<TaskResult<Object>> done(Object value) {
    return Optional.of(new TaskResult.Done<>(value));
  }

  private void finish(Task<Object> task, Object value) {
    system().send(task.pid(), value);
    system().awaitExit(task.pid(), LONG);
  }

  @Test
  void results_keep_task_order_and_the_mailbox_is_untouched() {
    node.inProcess(
        self -> {
          List<Task<Object>> tasks = List.of(waiting(), waiting(), waiting());
          self.send(self.pid(), "mine");
          finish(tasks.get(2), 3);
          finish(tasks.get(0), 1);
          finish(tasks.get(1), 2);

          assertThat(Task.awaitAll(tasks, LONG))
              .extracting(TaskResult::orElseThrow)
              .containsExactly(1, 2, 3);
          assertThat(self.receive()).isEqualTo("mine");
        });
  }

  @Test
  void an_empty_task_list_returns_immediately() {
    assertThat(Task.awaitAll(List.of(), LONG)).isEmpty();
    assertThat(Task.pollAll(List.of(), LONG)).isEmpty();
  }

  @Test
  void a_failure_is_returned_with_the_other_results() {
    node.inProcess(
        self -> {
          self.trapExits(true);
          Task<Object> killed = waiting();
          List<Task<Object>> tasks = List.of(waiting(), killed, waiting());
          finish(tasks.get(0), 1);
          system().exit(killed.pid(), ExitReason.killed());

          assertThat(Task.pollAll(tasks, SHORT))
              .containsExactly(
                  done(1),
                  Optional.of(new TaskResult.Exited<>(ExitReason.killed())),
                  Optional.empty());
          tasks.get(2).kill();
        });
  }

  @Test
  void a_limit_returns_the_first_results_and_keeps_the_rest() {
    node.inProcess(
        _ -> {
          List<Task<Object>> tasks = List.of(waiting(), waiting(), waiting());
          finish(tasks.get(2), 3);
          finish(tasks.get(0), 1);

          assertThat(Task.pollAll(tasks, 1, StartOptions.UNLIMITED, OnTimeout.KILL))
              .containsExactly(done(1), Optional.empty(), Optional.empty());
          assertThat(Task.pollAll(tasks.subList(1, 3), 1, StartOptions.UNLIMITED, OnTimeout.KILL))
              .containsExactly(Optional.empty(), done(3));
          finish(tasks.get(1), 2);
          assertThat(Task.pollAll(tasks.subList(1, 2), 5, StartOptions.UNLIMITED, OnTimeout.KILL))
              .containsExactly(done(2));
        });
  }

  @Test
  void the_timeout_policy_applies_to_late_tasks() {
    node.inProcess(
        self -> {
          Task<Object> late = waiting();
          List<Task<Object>> both = List.of(late, Task.completed(system(), 2));

          for (OnTimeout each : List.of(OnTimeout.GO_ON, OnTimeout.IGNORE)) {
            assertThat(Task.pollAll(both, 2, SHORT, each))
                .containsExactly(Optional.empty(), done(2));
            assertThat(system().isAlive(late.pid())).isTrue();
            assertThat(system().info(self.pid()).orElseThrow().links())
                .hasSize(each == OnTimeout.GO_ON ? 1 : 0);
          }
          assertThat(Task.pollAll(List.of(waiting(), waiting()), 2, SHORT, OnTimeout.KILL))
              .containsExactly(Optional.empty(), Optional.empty());
          finish(late, 1);
          assertThat(late.await(LONG)).isInstanceOf(TaskResult.TimedOut.class);
        });
    LocalNode.eventually("nobody runs", () -> system().processes().isEmpty());
  }

  @Test
  void abandoned_tasks_are_killed_with_the_late_ones() {
    node.inProcess(
        _ -> {
          List<Task<Object>> tasks = List.of(waiting(), waiting(), Task.completed(system(), 3));
          tasks.get(0).await(SHORT);
          tasks.get(1).ignore();

          assertThat(Task.pollAll(tasks, 3, LONG, OnTimeout.KILL))
              .containsExactly(Optional.empty(), Optional.empty(), done(3));
          assertThat(tasks).noneMatch(task -> system().isAlive(task.pid()));
        });
  }

  @Test
  void a_limit_below_zero_is_refused() {
    assertThatThrownBy(() -> Task.pollAll(List.of(), -1, LONG, OnTimeout.GO_ON))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("expected limit of zero or more, got: -1");
  }
}
