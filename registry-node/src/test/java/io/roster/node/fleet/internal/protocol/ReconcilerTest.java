package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.Reconciler.Action;
import io.roster.node.fleet.internal.protocol.Situation.Local;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** This node is {@code a}. */
final class ReconcilerTest {

  private static final NodeName A = new NodeName("a");
  private static final long GENERATION = 2;
  private static final Situation.View STABLE = new Situation.View(A, false, true, true);
  private static final Action NOTHING = Action.NOTHING;
  private static final Action START = Action.START;
  private static final Action STOP = Action.STOP;

  static Stream<Arguments> table() {
    return Stream.of(
        // belongs on, has its name, here, action
        arguments("a", false, Local.NONE, START),
        arguments("a", true, Local.NONE, NOTHING),
        arguments("b", false, Local.NONE, NOTHING),
        arguments("-", false, Local.NONE, NOTHING),
        arguments("b", false, Local.STARTING, NOTHING),
        arguments("b", true, Local.ENDING, NOTHING),
        arguments("a", true, Local.RUNNING, NOTHING),
        arguments("b", true, Local.RUNNING, Action.MOVE),
        arguments("-", true, Local.RUNNING, NOTHING));
  }

  @ParameterizedTest(name = "belongs on {0}, named {1}, here {2}: {3}")
  @MethodSource("table")
  void the_action_depends_on_placement_name_and_local_process(
      String belongsOn, boolean isNamed, Local local, Action expected) {
    assertThat(Reconciler.decide(desired(Status.NEW), worker(belongsOn, isNamed, local), STABLE))
        .isEqualTo(expected);
  }

  @Test
  void a_missing_worker_waits_for_a_settled_view_and_for_its_back_off() {
    Situation missing = worker("a", false, Local.NONE);
    var unsettled = new Situation.View(A, false, false, false);
    var recentlyChanged = new Situation.View(A, false, true, false);

    assertThat(decide(missing, unsettled)).isEqualTo(NOTHING);
    assertThat(decide(missing, recentlyChanged)).isEqualTo(START);
    assertThat(decide(backingOff(missing), STABLE)).isEqualTo(NOTHING);
  }

  @Test
  void a_leaving_node_starts_nothing_and_moves_without_delay() {
    var leaving = new Situation.View(A, true, false, false);

    assertThat(decide(worker("a", false, Local.NONE), leaving)).isEqualTo(NOTHING);
    assertThat(decide(worker("b", true, Local.RUNNING), leaving)).isEqualTo(Action.MOVE);
  }

  @Test
  void a_move_waits_for_a_stable_view_and_for_the_back_off() {
    Situation elsewhere = worker("b", true, Local.RUNNING);

    assertThat(decide(elsewhere, new Situation.View(A, false, true, false))).isEqualTo(NOTHING);
    assertThat(decide(backingOff(elsewhere), STABLE)).isEqualTo(NOTHING);
  }

  @Test
  void a_stopped_entry_stops_a_local_process_and_starts_none() {
    DesiredWorker stopped = desired(Status.STOPPED);

    assertThat(Reconciler.decide(stopped, worker("a", true, Local.RUNNING), STABLE))
        .isEqualTo(STOP);
    assertThat(Reconciler.decide(stopped, worker("a", false, Local.STARTING), STABLE))
        .isEqualTo(STOP);
    assertThat(Reconciler.decide(stopped, worker("a", false, Local.NONE), STABLE))
        .isEqualTo(NOTHING);
  }

  @Test
  void a_process_of_an_earlier_generation_is_ended() {
    var old = new Situation(Optional.of(A), true, Local.RUNNING, GENERATION - 1, false, true);

    assertThat(decide(old, STABLE)).isEqualTo(STOP);
  }

  @Test
  void a_temporary_worker_runs_once() {
    var gone = new Situation(Optional.of(A), false, Local.NONE, 0, true, true);

    assertThat(Reconciler.decide(desired(Status.NEW), gone, STABLE)).isEqualTo(START);
    assertThat(Reconciler.decide(desired(Status.STARTED), gone, STABLE))
        .isEqualTo(Action.MARK_STOPPED);
  }

  private static Action decide(Situation worker, Situation.View view) {
    return Reconciler.decide(desired(Status.NEW), worker, view);
  }

  private static DesiredWorker desired(Status status) {
    return new DesiredWorker(
        new ProcessName("w"), GENERATION, status, A, "room", ByteString.EMPTY, 0);
  }

  private static Situation worker(String belongsOn, boolean isNamed, Local local) {
    return new Situation(
        Optional.of(belongsOn).filter(name -> !name.equals("-")).map(NodeName::new),
        isNamed,
        local,
        local == Local.NONE ? 0 : GENERATION,
        false,
        true);
  }

  private static Situation backingOff(Situation worker) {
    return new Situation(
        worker.belongsOn(), worker.isNamed(), worker.local(), worker.generation(), false, false);
  }
}
