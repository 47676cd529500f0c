package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.TestWorker.Ended;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class SupervisorStoppingTest extends SupervisorCase {

  @Test
  void an_unresponsive_child_is_killed_after_its_timeout() {
    node.allowZombies();
    var release = new AtomicBoolean();
    SupervisorRef supervisor =
        start(
            Supervisor.oneForOne(
                deaf(release).withShutdown(new Shutdown.Within(Duration.ofMillis(20)))));
    Pid pid = pid(supervisor, "deaf");

    assertThat(supervisor.terminateChild("deaf")).isEqualTo(new ChildResult.Done());

    assertThat(node.system().isAlive(pid)).isFalse();
    assertThat(node.reports())
        .contains(
            new SupervisorReport.ChildStoppedBadly(
                supervisor.pid().orElseThrow(), "deaf", pid, ExitReason.killed()));
    release.set(true);
  }

  @Test
  void a_stopping_supervisor_kills_an_unresponsive_child_after_its_timeout() {
    node.allowZombies();
    var release = new AtomicBoolean();
    SupervisorRef supervisor =
        start(
            Supervisor.oneForOne(
                deaf(release).withShutdown(new Shutdown.Within(Duration.ofMillis(20)))));

    assertThat(supervisor.stop(LONG)).contains(ExitReason.normal());

    assertThat(node.system().processes()).isEmpty();
    release.set(true);
  }

  @Test
  void an_unbounded_stop_waits_as_long_as_it_takes() {
    var release = new AtomicBoolean();
    SupervisorRef supervisor =
        start(Supervisor.oneForOne(deaf(release).withShutdown(new Shutdown.Unbounded())));
    Pid pid = pid(supervisor, "deaf");
    var stopped = new Probe<ChildResult>();
    node.system().spawn(_ -> stopped.put(supervisor.terminateChild("deaf")));

    LocalNode.eventually(
        "it was asked to stop",
        () ->
            supervisor
                .child("deaf")
                .map(ChildInfo::status)
                .equals(Optional.of(ChildInfo.Status.STOPPING)));
    assertThat(node.system().isAlive(pid)).isTrue();
    release.set(true);

    assertThat(stopped.next()).isEqualTo(new ChildResult.Done());
    assertThat(node.reports()).isEmpty();
  }

  @Test
  void a_child_that_crashes_when_stopped_is_reported() {
    SupervisorRef supervisor =
        start(
            Supervisor.oneForOne(
                ChildSpec.worker("bad", () -> new TestWorker.BadlyEnding(events))));

    supervisor.stop(LONG);

    assertThat(node.reports()).anyMatch(SupervisorReport.ChildStoppedBadly.class::isInstance);
  }

  @Test
  void brutal_shutdown_kills_without_a_shutdown_signal() {
    SupervisorRef supervisor =
        start(Supervisor.oneForOne(trapping("a").withShutdown(new Shutdown.Brutal())));
    events.next();

    supervisor.terminateChild("a");

    assertThat(events.isEmpty()).isTrue();
    assertThat(node.reports()).isEmpty();
  }

  @ParameterizedTest(name = "dynamic: {0}")
  @ValueSource(booleans = {false, true})
  void a_supervisor_that_is_stopped_exits_normally_and_its_linked_starter_continues(
      boolean dynamic) {
    StartOptions linked = StartOptions.DEFAULT.withLink();
    node.inProcess(
        self -> {
          EitherSupervisor supervisor =
              dynamic
                  ? EitherSupervisor.of(self.system().start(DynamicSupervisor.create(), linked))
                  : EitherSupervisor.of(self.system().start(Supervisor.oneForOne(), linked));
          supervisor.startChild(trapping("a"));

          assertThat(supervisor.stop()).contains(ExitReason.normal());

          assertThat(events.next(2)).last().isEqualTo(new Ended("a", ExitReason.shutdown()));
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }
}
