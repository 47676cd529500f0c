package io.roster.core.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildCounts;
import io.roster.core.supervisor.ChildResult;
import io.roster.core.supervisor.Restart;
import io.roster.core.supervisor.Shutdown;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class TaskSupervisorTest {

  private static final Duration LONG = LocalNode.DEADLINE;

  @RegisterExtension final LocalNode node = new LocalNode();

  private TaskSupervisorRef tasks;

  @BeforeEach
  void start() {
    tasks = system().start(TaskSupervisor.create(), StartOptions.named("tasks"));
  }

  private ProcessSystem system() {
    return node.system();
  }

  private ProcessInfo info(Pid pid) {
    return system().info(pid).orElseThrow();
  }

  @Test
  void a_new_supervisor_has_no_children() {
    assertThat(tasks.children()).isEmpty();
    assertThat(tasks.supervisor().counts()).isEqualTo(new ChildCounts(0, 0, 0, 0));
  }

  @Test
  void it_is_reached_by_its_name() {
    assertThat(TaskSupervisorRef.of(system(), "tasks").async(() -> 1).await(LONG))
        .isEqualTo(new TaskResult.Done<>(1));
  }

  @Test
  void tasks_are_children_with_or_without_a_link_to_their_owner() {
    node.inProcess(
        self -> {
          Task<Object> linked = tasks.async(its -> its.receive());
          Task<Object> free = tasks.asyncNolink(its -> its.receive());

          assertThat(tasks.children()).containsExactly(linked.pid(), free.pid());
          assertThat(info(self.pid()).links()).containsExactly(linked.pid());
          assertThat(info(free.pid()).label()).startsWith("lambda in TaskSupervisorTest");
          for (Task<Object> task : List.of(linked, free)) {
            self.send(task.pid(), "go");
            assertThat(task.await(LONG)).isEqualTo(new TaskResult.Done<>("go"));
          }
        });
  }

  @Test
  void a_child_is_not_linked_to_its_starter() {
    node.inProcess(
        self -> {
          var seen = new Probe<Object>();
          Pid child = tasks.startChild(its -> seen.put(its.receive())).orElseThrow();

          assertThat(tasks.children()).containsExactly(child);
          assertThat(info(self.pid()).links()).isEmpty();
          self.send(child, "go");

          assertThat(seen.next()).isEqualTo("go");
        });
  }

  @Test
  void tasks_know_their_callers_and_their_supervisor() {
    Pid supervisor = tasks.supervisor().pid().orElseThrow();
    for (Function<Probe<ProcessInfo>, Pid> start : starts()) {
      node.inProcess(
          self -> {
            var seen = new Probe<ProcessInfo>();

            Pid outer = start.apply(seen);

            ProcessInfo inner = seen.next();
            assertThat(inner.callers()).containsExactly(outer, self.pid());
            assertThat(inner.ancestors()).containsExactly(supervisor);
          });
    }
  }

  /** Each starts a task that starts another, which describes itself. */
  private List<Function<Probe<ProcessInfo>, Pid>> starts() {
    return List.of(
        seen ->
            tasks.startChild(_ -> tasks.startChild(own -> seen.put(info(own.pid())))).orElseThrow(),
        seen ->
            tasks
                .asyncNolink(
                    _ ->
                        tasks
                            .async(
                                own -> {
                                  seen.put(info(own.pid()));
                                  return true;
                                })
                            .await(LONG))
                .pid());
  }

  @Test
  void a_task_can_have_brutal_shutdown() {
    TaskSupervisorRef brutal = tasks.withShutdown(new Shutdown.Brutal());
    node.inProcess(
        self -> {
          self.trapExits(true);
          Task<Object> linked = brutal.async(its -> its.receive());
          Task<Object> free = brutal.asyncNolink(its -> its.receive());
          Pid child = brutal.startChild(its -> its.receive()).orElseThrow();
          var end = system().watchExit(child);

          tasks.supervisor().stop(LONG);

          var killed = new TaskResult.Exited<>(ExitReason.killed());
          assertThat(linked.await(LONG)).isEqualTo(killed);
          assertThat(free.await(LONG)).isEqualTo(killed);
          assertThat(end.await(LONG)).contains(ExitReason.killed());
        });
  }

  @Test
  void a_permanent_child_is_restarted_after_any_exit() {
    var begun = new Probe<Pid>();
    tasks.startChild(
        self -> {
          begun.put(self.pid());
          self.receive();
        },
        Restart.PERMANENT);

    Pid first = begun.next();
    system().exit(first, ExitReason.shutdown());

    assertThat(begun.next()).isNotEqualTo(first);
  }

  @Test
  void a_child_is_terminated_once() {
    Pid child = tasks.startChild(self -> self.receive()).orElseThrow();

    assertThat(tasks.terminateChild(child)).isEqualTo(new ChildResult.Done());
    assertThat(tasks.children()).isEmpty();
    assertThat(tasks.terminateChild(child)).isEqualTo(new ChildResult.NotFound());
  }

  @Test
  void a_child_does_not_retain_its_dead_starter() {
    WeakReference<Object> held = startFromOneWhoHolds(new Object());

    LocalNode.eventually(
        "it is gone",
        () -> {
          System.gc();
          return held.refersTo(null);
        });
    assertThat(tasks.active()).isEqualTo(1);
  }

  private WeakReference<Object> startFromOneWhoHolds(Object state) {
    node.inProcess(
        self -> {
          assertThat(state).isNotNull();
          tasks.startChild(its -> its.receive(), Restart.PERMANENT).orElseThrow();
        });
    return new WeakReference<>(state);
  }
}
