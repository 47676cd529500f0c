package io.roster.core.supervisor;

import static io.roster.core.supervisor.ChildInfo.Status.DOWN;
import static io.roster.core.supervisor.ChildInfo.Status.RUNNING;
import static io.roster.core.supervisor.ChildInfo.Status.STANDING_BY;
import static io.roster.core.support.LocalNode.eventually;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.named.NameCalls;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.StartException;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class TakenNameTest extends SupervisorCase {

  private static final ProcessName NAME = new ProcessName("b");
  private static final RestartLimit ONCE = RestartLimit.of(1, Duration.ofHours(1));
  private static final ExitReason GAVE_UP = new ExitReason.Shutdown("reached the restart limit");

  private final Via global = new Via(new Lagging(), NAME);

  /** Stands for the global names. Its lookups never show an owner. */
  private final class Lagging implements NameRegistry {
    @Override
    public Registration register(ProcessName name, Pid pid) {
      return node.system().names().register(name, pid);
    }

    @Override
    public boolean unregister(ProcessName name, Pid pid) {
      return node.system().names().unregister(name, pid);
    }

    @Override
    public Optional<Pid> whereis(ProcessName name) {
      return Optional.empty();
    }
  }

  @BeforeEach
  void install() {
    NameCalls.install(
        node.system(),
        global.registry(),
        (_, _, _) -> completedFuture(Optional.empty()),
        node.system().timers());
  }

  /** Otherwise the audit waits for the timer of the log's warning. */
  @AfterEach
  void close() {
    node.system().close();
  }

  @ParameterizedTest
  @EnumSource
  void only_the_child_with_the_taken_name_stays_down(RestartStrategy strategy) {
    var supervisor = start(three(strategy));
    Pid former = pid(supervisor, "b");
    var conflict = new ExitReason.NameConflict(NAME, takeOver());

    end(supervisor, "b", BOOM);
    awaitStatus(supervisor, RUNNING, DOWN, RUNNING);
    assertThat(node.reports())
        .contains(
            new SupervisorReport.ChildEnded(
                supervisor.pid().orElseThrow(), "b", former, conflict, false));

    end(supervisor, "a", BOOM); // the first restart that counts
    awaitStatus(supervisor, RUNNING, DOWN, RUNNING);
    assertThat(DownChildren.of(node.system()).labels()).containsExactly("b");
    assertThat(supervisor.restartChild("b"))
        .isEqualTo(new ChildResult.AlreadyStarted(conflict.winner()));
  }

  @Test
  void a_standby_child_returns_when_the_other_owner_exits() {
    var supervisor =
        start(Supervisor.oneForOne(worker("b").named(global).standingBy()).withLimit(ONCE));
    for (int i = 0; i < 2; i++) {
      Pid owner = takeOver();
      end(supervisor, "b", BOOM);
      awaitStatus(supervisor, STANDING_BY);

      node.system().exit(owner, BOOM);
      awaitStatus(supervisor, RUNNING);
    }
    assertThat(DownChildren.of(node.system()).labels()).isEmpty();
  }

  @Test
  void a_restarted_supervisor_starts_without_that_child() {
    var inner = ChildSpec.of("inner", () -> three(RestartStrategy.ONE_FOR_ONE)).named("inner");
    var root =
        start(
            Supervisor.oneForAll(
                worker("x"), ChildSpec.of("middle", () -> Supervisor.oneForOne(inner))));
    takeOver();

    end(root, "x", BOOM);

    awaitStatus(root, RUNNING, RUNNING);
    assertThat(statusOf(SupervisorRef.of(node.system(), "inner")))
        .containsExactly(RUNNING, DOWN, RUNNING);
  }

  @Test
  void the_child_of_a_killed_supervisor_does_not_keep_its_successor_down() {
    var started = new Probe<Pid>();
    ProcessBody slowToStop =
        self -> {
          self.trapExits(true);
          started.put(self.pid());
          self.receive(String.class);
        };
    var child = ChildSpec.task("b", slowToStop).withRestart(Restart.PERMANENT).named(global);
    var root =
        start(
            Supervisor.oneForOne(ChildSpec.of("inner", () -> Supervisor.oneForOne(child)))
                .withLimit(RestartLimit.of(10_000, LONG)));
    Pid first = started.next();

    node.system().exit(pid(root, "inner"), ExitReason.killed());
    eventually(
        "a restart fails",
        () -> node.reports().stream().anyMatch(SupervisorReport.ChildNotStarted.class::isInstance));
    node.system().send(first, "stop");

    assertThat(started.next()).isNotEqualTo(first);
  }

  @Test
  void the_loss_of_a_significant_child_shuts_the_supervisor_down() {
    var child = worker("b").named(global).significant(Restart.TRANSIENT);

    assertThat(
            endAfterTakeover(
                Supervisor.oneForOne(child).withAutoShutdown(AutoShutdown.ANY_SIGNIFICANT)))
        .contains(ExitReason.shutdown());
  }

  @Test
  void local_names_and_first_starts_keep_the_rules_of_otp() {
    assertThat(endAfterTakeover(Supervisor.oneForOne(worker("b").named("b")).withLimit(ONCE)))
        .contains(GAVE_UP);

    assertThatThrownBy(() -> start(three(RestartStrategy.ONE_FOR_ONE)))
        .isInstanceOf(StartException.class);
    assertThat(start(true).startChild(worker("b").named(global)))
        .isInstanceOf(ChildResult.AlreadyStarted.class);
  }

  private Optional<ExitReason> endAfterTakeover(Supervisor spec) {
    var supervisor = start(spec);
    var end = node.system().watchExit(supervisor.pid().orElseThrow());
    takeOver();
    end(supervisor, "b", BOOM);
    return end.await(LONG);
  }

  private Supervisor three(RestartStrategy strategy) {
    return Supervisor.of(strategy, List.of(worker("a"), worker("b").named(global), worker("c")))
        .withLimit(ONCE);
  }

  private Pid takeOver() {
    Pid owner = node.forever();
    global.registry().unregister(NAME, node.system().whereis(NAME).orElseThrow());
    global.registry().register(NAME, owner);
    return owner;
  }

  private static List<ChildInfo.Status> statusOf(SupervisorRef supervisor) {
    return supervisor.children().stream().map(ChildInfo::status).toList();
  }

  private static void awaitStatus(SupervisorRef supervisor, ChildInfo.Status... expected) {
    eventually(
        "children: " + List.of(expected), () -> statusOf(supervisor).equals(List.of(expected)));
  }
}
