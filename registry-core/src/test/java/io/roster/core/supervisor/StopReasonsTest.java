package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Pid;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The exit reason of a child under each shutdown policy. */
@Timeout(60)
class StopReasonsTest extends SupervisorCase {

  private static final Shutdown BRUTAL = new Shutdown.Brutal();
  private static final Shutdown UNBOUNDED = new Shutdown.Unbounded();
  private static final Shutdown PATIENT = new Shutdown.Within(LONG);
  private static final Shutdown HASTY = new Shutdown.Within(Duration.ofMillis(1));
  private static final Shutdown AT_ONCE = new Shutdown.Within(Duration.ZERO);

  /** What a child does when it is asked to stop. */
  enum Manner {
    TAKES_NO_NOTICE_OF_EXITS,
    ENDS_WITH_A_REASON_OF_ITS_OWN,
    ENDS_NORMALLY,
    GOES_ON
  }

  private static final ExitReason OWN = new ExitReason.Shutdown("own");

  static Stream<Arguments> stops() {
    return Stream.of(
        Arguments.of(BRUTAL, Manner.TAKES_NO_NOTICE_OF_EXITS, ExitReason.killed()),
        Arguments.of(UNBOUNDED, Manner.TAKES_NO_NOTICE_OF_EXITS, ExitReason.shutdown()),
        Arguments.of(PATIENT, Manner.TAKES_NO_NOTICE_OF_EXITS, ExitReason.shutdown()),
        Arguments.of(HASTY, Manner.TAKES_NO_NOTICE_OF_EXITS, ExitReason.shutdown()),
        Arguments.of(AT_ONCE, Manner.TAKES_NO_NOTICE_OF_EXITS, ExitReason.shutdown()),
        Arguments.of(BRUTAL, Manner.ENDS_NORMALLY, ExitReason.killed()),
        Arguments.of(UNBOUNDED, Manner.ENDS_WITH_A_REASON_OF_ITS_OWN, OWN),
        Arguments.of(PATIENT, Manner.ENDS_WITH_A_REASON_OF_ITS_OWN, OWN),
        Arguments.of(UNBOUNDED, Manner.ENDS_NORMALLY, ExitReason.normal()),
        Arguments.of(HASTY, Manner.GOES_ON, ExitReason.killed()),
        Arguments.of(AT_ONCE, Manner.GOES_ON, ExitReason.killed()));
  }

  private final Probe<Manner> ready = new Probe<>();

  private ProcessBody body(Manner manner) {
    return self -> {
      self.trapExits(manner != Manner.TAKES_NO_NOTICE_OF_EXITS);
      ready.put(manner);
      self.receive();
      switch (manner) {
        case ENDS_NORMALLY -> {}
        case ENDS_WITH_A_REASON_OF_ITS_OWN -> self.exit(OWN);
        case GOES_ON, TAKES_NO_NOTICE_OF_EXITS -> self.receive();
      }
    };
  }

  /** A permanent child, which must not restart when it is stopped. */
  private ChildSpec child(Shutdown shutdown, Manner manner) {
    return ChildSpec.task("child", body(manner))
        .withRestart(Restart.PERMANENT)
        .withShutdown(shutdown);
  }

  @ParameterizedTest(name = "{0}, {1}: {2}")
  @MethodSource("stops")
  void exit_reasons_when_the_parent_stops_the_supervisor(
      Shutdown shutdown, Manner manner, ExitReason reason) {
    node.inProcess(
        self -> {
          self.trapExits(true);
          DynamicSupervisorRef supervisor =
              self.system().start(DynamicSupervisor.create(), StartOptions.DEFAULT.withLink());
          Pid pid = supervisor.pid().orElseThrow();
          List<ExitWatch> ends =
              Stream.generate(() -> supervisor.startChild(child(shutdown, manner)))
                  .limit(3)
                  .map(started -> node.system().watchExit(started.orElseThrow()))
                  .toList();
          ready.next(3);

          self.exit(pid, ExitReason.shutdown());

          assertThat(node.system().awaitExit(pid, LONG))
              .hasValueSatisfying(
                  end -> assertThat(end).isIn(ExitReason.shutdown(), ExitReason.noProcess()));
          assertThat(ends).allSatisfy(end -> assertThat(end.await(LONG)).contains(reason));
        });
  }

  @ParameterizedTest(name = "dynamic: {0}")
  @ValueSource(booleans = {false, true})
  void an_exit_signal_from_outside_stops_a_supervisor_without_a_parent(boolean dynamic) {
    EitherSupervisor supervisor = start(dynamic);
    ExitWatch end = node.system().watchExit(supervisor.pid());
    supervisor.startChild(child(UNBOUNDED, Manner.ENDS_WITH_A_REASON_OF_ITS_OWN));
    ready.next();

    node.system().exit(supervisor.pid(), ExitReason.shutdown());

    assertThat(end.await(LONG)).contains(ExitReason.shutdown());
    assertThat(node.system().processes()).isEmpty();
  }

  @Test
  void a_supervisor_ignores_exit_signals_from_unrelated_processes() {
    SupervisorRef supervisor = start(Supervisor.oneForOne(worker("a")));

    node.inProcess(self -> self.exit(supervisor.pid().orElseThrow(), ExitReason.shutdown()));

    assertThat(supervisor.counts().active()).isOne();
  }

  @ParameterizedTest(name = "{0}, {1}: {2}")
  @MethodSource("stops")
  void exit_reason_of_a_terminated_child(Shutdown shutdown, Manner manner, ExitReason reason) {
    DynamicSupervisorRef supervisor = node.system().start(DynamicSupervisor.create());
    Pid pid = supervisor.startChild(child(shutdown, manner)).orElseThrow();
    ExitWatch end = node.system().watchExit(pid);
    ready.next();

    assertThat(supervisor.terminateChild(pid)).isEqualTo(new ChildResult.Done());

    assertThat(end.await(LONG)).contains(reason);
    assertThat(supervisor.terminateChild(pid)).isEqualTo(new ChildResult.NotFound());
    assertThat(supervisor.counts()).isEqualTo(new ChildCounts(0, 0, 0, 0));
  }

  @Test
  void a_negative_shutdown_timeout_is_rejected() {
    assertThatThrownBy(() -> new Shutdown.Within(Duration.ofMillis(-1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("expected a shutdown time of zero or more, got: PT-0.001S");
  }
}
