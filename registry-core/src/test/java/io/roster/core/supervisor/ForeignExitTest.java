package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ExitOrigin;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class ForeignExitTest extends SupervisorCase {

  private static final NodeName B = new NodeName("b");
  private static final ExitReason LEAVING = new ExitReason.NodeLeaving(B);
  private static final RestartLimit ONCE = RestartLimit.of(1, Duration.ofHours(1));

  private final Probe<Pid> started = new Probe<>();

  enum Path {
    LINK,
    CHAIN,
    TRAPPED,
    MONITOR
  }

  /** Otherwise the audit waits for the timer of the log's warning. */
  @AfterEach
  void close() {
    node.system().close();
  }

  @ParameterizedTest
  @EnumSource
  void the_reason_of_another_process_restarts_a_child(Path path) {
    for (var reason : List.of(LEAVING, conflict(0), new ExitReason.QuorumLost("default"))) {
      for (var restart : List.of(Restart.PERMANENT, Restart.TRANSIENT)) {
        start(true).startChild(child("c").withRestart(restart));
        Pid first = started.next();

        passOn(reason, path, first);

        assertThat(started.next()).isNotEqualTo(first);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"TRAPPED", "MONITOR"})
  void a_child_that_stops_with_the_move_of_another_is_restarted_and_forwards_nothing(Path path) {
    start(true).startChild(child("c").withRestart(Restart.TRANSIENT));
    Pid first = started.next();

    var end = endAfter(new ExitReason.Moved(node.forever()), path, first);

    assertThat(end).containsInstanceOf(ExitReason.Shutdown.class);
    assertThat(started.next()).isNotEqualTo(first);
    assertThat(node.system().send(first, "late")).isNotEqualTo(SendResult.delivered());
  }

  @ParameterizedTest
  @EnumSource(names = {"TRAPPED", "MONITOR"})
  void a_process_without_a_supervisor_forwards_nothing_after_the_move_of_another(Path path) {
    Pid plain = node.system().spawn(obedient());

    var end = endAfter(new ExitReason.Moved(node.forever()), path, plain);

    assertThat(end).containsInstanceOf(ExitReason.Shutdown.class);
    assertThat(node.system().send(plain, "late")).isNotEqualTo(SendResult.delivered());
  }

  @Test
  void a_child_moves_itself_unless_it_has_lately_seen_the_same_move() {
    start(true).startChild(child("c"));
    Pid child = started.next();
    var forgotten = new ExitReason.Moved(node.forever());
    var other = new ExitReason.Moved(node.forever());
    var end = node.system().watchExit(child);
    ProcessBody move =
        self -> {
          for (int i = 0; i <= ExitOrigin.MOVES_MAX; i++) {
            self.exit(self.spawnLink(ProcessContext::receive), i == 0 ? forgotten : other);
          }
          self.exit(forgotten);
        };

    node.system().send(child, move);

    assertThat(end.await(LONG)).contains(forgotten);
  }

  @ParameterizedTest
  @EnumSource
  void the_strategy_restarts_the_siblings(RestartStrategy strategy) {
    var supervisor = start(Supervisor.of(strategy, List.of(worker("a"), child("b"), worker("c"))));
    Pid a = pid(supervisor, "a");
    Pid c = pid(supervisor, "c");

    passOn(conflict(0), Path.LINK, started.next());
    started.next();

    assertThat(pid(supervisor, "a").equals(a)).isEqualTo(strategy != RestartStrategy.ONE_FOR_ALL);
    assertThat(pid(supervisor, "c").equals(c)).isEqualTo(strategy == RestartStrategy.ONE_FOR_ONE);
  }

  @Test
  void only_a_child_that_keeps_exiting_reaches_the_restart_limit() {
    var supervisor = start(true, ONCE);
    var end = node.system().watchExit(supervisor.pid());
    for (int i = 0; i < 10; i++) {
      supervisor.startChild(child("c"));
      passOn(LEAVING, Path.LINK, started.next());
      started.next();
    }
    assertThat(supervisor.children()).hasSize(10);

    supervisor.startChild(child("c"));
    for (int i = 0; i < 3; i++) {
      passOn(LEAVING, Path.LINK, started.next());
    }

    assertThat(end.await(LONG)).contains(new ExitReason.Shutdown("reached the restart limit"));
  }

  @Test
  void a_temporary_child_is_not_restarted() {
    var supervisor = start(false);
    supervisor.startChild(child("c").withRestart(Restart.TEMPORARY));

    passOn(LEAVING, Path.LINK, started.next());

    assertThat(supervisor.children()).isEmpty();
  }

  @Test
  void a_child_of_a_leaving_node_stays_down() {
    var supervisor = start(Supervisor.oneForOne(child("c")));
    NodeCondition.of(node.system()).beginLeave();

    passOn(LEAVING, Path.LINK, started.next());

    assertThat(supervisor.children().getFirst().status()).isEqualTo(ChildInfo.Status.DOWN);
  }

  @Test
  void a_child_that_has_seen_other_conflicts_stays_down_for_its_latest_own_ones() {
    assertThat(isRestartedAfterFirstOf(ExitOrigin.OWN_MAX)).isFalse();
    assertThat(isRestartedAfterFirstOf(ExitOrigin.OWN_MAX + 1)).isTrue();
  }

  private boolean isRestartedAfterFirstOf(int conflicts) {
    var supervisor = start(Supervisor.oneForOne(child("c")));
    Pid pid = started.next();
    run(
        pid,
        self -> {
          self.trapExits(true);
          self.spawnLink(other -> other.exit(conflict(-1)));
          self.receive(Signal.Exit.class);
        });
    for (int i = 0; i < conflicts; i++) {
      node.system().exit(pid, conflict(i));
    }
    var end = node.system().watchExit(pid);
    node.system().send(pid, (ProcessBody) self -> self.exit(conflict(0)));
    assertThat(end.await(LONG)).contains(conflict(0));
    return supervisor.children().getFirst().status() != ChildInfo.Status.DOWN;
  }

  /** Ends another process, and returns when {@code child} has exited with the same reason. */
  private void passOn(ExitReason reason, Path path, Pid child) {
    assertThat(endAfter(reason, path, child)).contains(reason);
  }

  private Optional<ExitReason> endAfter(ExitReason reason, Path path, Pid child) {
    Pid source = node.forever();
    Pid next = path == Path.CHAIN ? node.system().spawn(obedient()) : source;
    if (path == Path.CHAIN) {
      run(next, self -> self.link(source));
    }
    run(
        child,
        self -> {
          self.trapExits(path == Path.TRAPPED);
          if (path == Path.MONITOR) {
            self.monitor(next);
          } else {
            self.link(next);
          }
        });
    ProcessBody follow =
        self ->
            self.exit(
                path == Path.MONITOR
                    ? self.receive(Signal.Down.class).reason()
                    : self.receive(Signal.Exit.class).reason());
    node.system().send(child, follow);
    var end = node.system().watchExit(child);
    node.system().exit(source, reason);
    return end.await(LONG);
  }

  private void run(Pid pid, ProcessBody step) {
    var done = new Probe<Boolean>();
    ProcessBody reporting =
        self -> {
          step.run(self);
          done.put(true);
        };
    node.system().send(pid, reporting);
    done.next();
  }

  private ChildSpec child(String id) {
    ProcessBody body =
        self -> {
          started.put(self.pid());
          obedient().run(self);
        };
    return ChildSpec.task(id, body).withRestart(Restart.PERMANENT);
  }

  /** Runs the code that it receives. */
  private static ProcessBody obedient() {
    return self -> {
      while (true) {
        self.receive(ProcessBody.class).run(self);
      }
    };
  }

  private static ExitReason conflict(int number) {
    return new ExitReason.NameConflict(new ProcessName("n" + number), new Pid(new NodeId(B, 1), 1));
  }
}
