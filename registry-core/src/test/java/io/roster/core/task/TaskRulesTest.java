package io.roster.core.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Links and exits of tasks. */
@Timeout(60)
class TaskRulesTest {

  private static final Duration LONG = LocalNode.DEADLINE;

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessSystem system() {
    return node.system();
  }

  private ProcessInfo info(Pid pid) {
    return system().info(pid).orElseThrow();
  }

  @Test
  void a_task_is_linked_to_its_owner_and_receives_messages() {
    node.inProcess(
        self -> {
          Task<Object> task = Task.async(system(), its -> its.receive());

          assertThat(info(self.pid()).links()).containsExactly(task.pid());
          assertThat(info(task.pid()).label()).startsWith("lambda in TaskRulesTest");
          self.send(task.pid(), "go");

          assertThat(task.await(LONG)).isEqualTo(new TaskResult.Done<>("go"));
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  @Test
  void a_spawned_process_is_linked_only_on_request() {
    node.inProcess(
        self -> {
          var seen = new Probe<Object>();
          Pid free = self.spawn(its -> seen.put(its.receive()));
          Pid linked = self.spawnLink(its -> seen.put(its.receive()));

          assertThat(info(self.pid()).links()).containsExactly(linked);
          assertThat(info(free).label()).startsWith("lambda in TaskRulesTest");
          self.send(free, "go");
          self.send(linked, "go");

          assertThat(seen.next(2)).containsExactly("go", "go");
        });
  }

  @Test
  void a_task_is_started_outside_any_process_as_well() {
    Task<Pid> task = Task.async(system(), ProcessContext::pid);

    assertThat(task.await(LONG)).isEqualTo(new TaskResult.Done<>(task.pid()));
  }

  @Test
  void a_nested_task_knows_its_callers() {
    node.inProcess(
        self -> {
          Task<List<Pid>> outer =
              Task.async(
                  system(),
                  its -> {
                    Task<List<Pid>> inner = Task.async(system(), own -> info(own.pid()).callers());
                    assertThat(info(its.pid()).callers()).containsExactly(self.pid());
                    return inner.await(LONG).orElseThrow();
                  });

          assertThat(outer.await(LONG).orElseThrow()).containsExactly(outer.pid(), self.pid());
        });
  }

  static Stream<ExitReason> reasons() {
    return Stream.of(
        ExitReason.normal(),
        new ExitReason.Shutdown("done here"),
        new ExitReason.Crashed("unknown"),
        ExitReason.killed());
  }

  private Task<Integer> endingWith(ExitReason reason) {
    return Task.async(
        system(),
        self -> {
          self.exit(reason);
          return 0;
        });
  }

  @ParameterizedTest
  @MethodSource("reasons")
  void every_wait_method_returns_the_exit_reason(ExitReason reason) {
    var exited = new TaskResult.Exited<Integer>(reason);
    node.inProcess(
        self -> {
          self.trapExits(true);

          assertThat(endingWith(reason).await(LONG)).isEqualTo(exited);
          assertThat(endingWith(reason).poll(LONG)).contains(exited);
          assertThat(Task.awaitAll(List.of(endingWith(reason)), LONG)).containsExactly(exited);
          for (Task<Integer> ended : List.of(endingWith(reason), endingWith(reason))) {
            system().awaitExit(ended.pid(), LONG);
            assertThat(ended.shutdown()).contains(exited);
            assertThat(ended.kill()).contains(exited);
            assertThat(ended.ignore()).contains(exited);
          }
        });
  }

  @Test
  void a_task_that_exits_normally_without_a_value_does_not_end_its_owner() {
    node.inProcess(
        _ ->
            assertThat(endingWith(ExitReason.normal()).await(LONG))
                .isEqualTo(new TaskResult.Exited<>(ExitReason.normal())));
  }

  @Test
  void the_exit_reason_contains_the_exception() {
    node.inProcess(
        self -> {
          self.trapExits(true);
          Task<Object> task =
              Task.async(
                  system(),
                  () -> {
                    throw new IllegalStateException("oops");
                  });

          assertThat(task.await(LONG).toString()).contains("IllegalStateException: oops");
        });
  }

  @Test
  void a_crash_report_contains_the_task_label_owner_and_exception() {
    node.inProcess(
        self -> {
          self.trapExits(true);
          Task<Object> task =
              Task.async(
                  system(),
                  its -> {
                    its.setLabel("tax of 2026");
                    throw new IllegalStateException("oops");
                  });
          task.await(LONG);

          assertThat(node.reports())
              .singleElement()
              .isInstanceOfSatisfying(
                  ProcessReport.Crashed.class,
                  crash -> {
                    assertThat(crash.pid()).isEqualTo(task.pid());
                    assertThat(crash.label())
                        .startsWith("lambda in TaskRulesTest")
                        .endsWith("(tax of 2026)");
                    assertThat(crash.ancestors()).containsExactly(self.pid());
                    assertThat(crash.callers()).containsExactly(self.pid());
                    assertThat(crash.thrown()).hasMessage("oops");
                  });
        });
  }

  @Test
  void only_the_owner_may_use_a_task() {
    Task<Integer> task = Task.async(system(), () -> 1);
    node.inProcess(
        _ -> {
          List<Task<Integer>> both = List.of(Task.async(system(), () -> 2), task);
          for (Runnable ask :
              List.<Runnable>of(
                  () -> task.await(LONG),
                  () -> task.poll(LONG),
                  task::ignore,
                  task::shutdown,
                  task::kill,
                  () -> Task.awaitAll(both, LONG),
                  () -> Task.pollAll(both, LONG))) {
            assertThatThrownBy(ask::run)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("expected the task's owner");
          }
          assertThat(both.getFirst().await(LONG)).isEqualTo(new TaskResult.Done<>(2));
        });
  }
}
