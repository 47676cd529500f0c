package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.PendingStart;
import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.Startable;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ChildSpecTest extends SupervisorCase {

  @Test
  void a_finished_task_is_removed_and_its_siblings_keep_running() {
    var ran = new Probe<String>();
    SupervisorRef supervisor =
        start(
            Supervisor.oneForAll(worker("a"), ChildSpec.task("b", _ -> ran.put("b")))
                .withLimit(RestartLimit.of(0, LONG)));
    assertThat(ran.next()).isEqualTo("b");
    supervisor.startChild(ChildSpec.task("c", _ -> ran.put("c")));

    assertThat(ran.next()).isEqualTo("c");
    LocalNode.eventually("only a is left", () -> supervisor.counts().specs() == 1);
    assertThat(supervisor.counts().active()).isOne();
  }

  @Test
  void a_task_can_be_given_a_restart_policy() {
    var ran = new Probe<String>();
    start(
        Supervisor.oneForOne(
            ChildSpec.task(
                    "a",
                    _ -> {
                      ran.put("a");
                      throw new IllegalStateException("not yet");
                    })
                .withRestart(Restart.TRANSIENT)));

    assertThat(ran.next(2)).hasSize(2);
  }

  @Test
  void a_transient_task_that_finishes_before_its_supervisor_watches_it_runs_once() {
    var runs = new AtomicInteger();
    var isDead = new Probe<Pid>();
    var mayBreakLink = new CompletableFuture<Boolean>();
    ProcessBody body =
        self -> {
          runs.incrementAndGet();
          self.system()
              .onExit(
                  self.pid(),
                  (pid, _) -> {
                    isDead.put(pid);
                    mayBreakLink.join();
                  });
        };
    Startable<Pid> task =
        (system, options) -> {
          PendingStart<Pid> start = PlainProcess.of(body).begin(system, options);
          assertThat(isDead.next()).isEqualTo(start.pid());
          return start;
        };

    SupervisorRef supervisor =
        start(
            Supervisor.oneForOne(ChildSpec.worker("a", () -> task).withRestart(Restart.TRANSIENT)));
    // The reply shows that the supervisor has handled all earlier signals.
    assertThat(supervisor.counts().specs()).isOne();
    mayBreakLink.complete(true);

    LocalNode.eventually(
        "it is down", () -> supervisor.child("a").orElseThrow().status() == ChildInfo.Status.DOWN);
    assertThat(runs).hasValue(1);
  }

  @Test
  void each_kind_of_child_has_its_own_defaults() {
    var fiveSeconds = new Shutdown.Within(Duration.ofSeconds(5));

    assertThat(ChildSpec.worker("a", DynamicSupervisor::create).policy())
        .isEqualTo(new ChildPolicy(Restart.PERMANENT, fiveSeconds, ChildType.WORKER, false, false));
    assertThat(ChildSpec.supervisor("a", DynamicSupervisor::create).policy())
        .isEqualTo(
            new ChildPolicy(
                Restart.PERMANENT, new Shutdown.Unbounded(), ChildType.SUPERVISOR, false, false));
    assertThat(ChildSpec.task("a", _ -> {}).policy())
        .isEqualTo(new ChildPolicy(Restart.TEMPORARY, fiveSeconds, ChildType.WORKER, false, false));
  }

  @ParameterizedTest(name = "dynamic: {0}")
  @ValueSource(booleans = {false, true})
  void a_supervisor_tolerates_three_restarts_in_five_seconds(boolean dynamic) {
    EitherSupervisor supervisor = start(dynamic);
    var end = node.system().watchExit(supervisor.pid());
    supervisor.startChild(worker("a"));
    for (int i = 0; i < 4; i++) {
      node.system().exit(((TestWorker.Began) events.next()).pid(), BOOM);
    }

    assertThat(end.await(LONG)).isPresent();

    assertThat(node.reports())
        .contains(
            new SupervisorReport.GaveUp(
                supervisor.pid(), "a", RestartLimit.of(3, Duration.ofSeconds(5))));
  }

  @Test
  void each_setting_of_a_specification_can_be_overridden() {
    ChildSpec spec = worker("a");

    ChildSpec changed =
        spec.withId("b").withRestart(Restart.TRANSIENT).withShutdown(new Shutdown.Brutal());

    assertThat(changed)
        .isEqualTo(
            new ChildSpec(
                "b",
                spec.start(),
                spec.options(),
                new ChildPolicy(
                    Restart.TRANSIENT, new Shutdown.Brutal(), ChildType.WORKER, false, false)));
    assertThat(spec.id()).isEqualTo("a");
  }
}
