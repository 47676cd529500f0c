package io.roster.node.fleet.internal.host.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessSystem;
import io.roster.node.fleet.internal.host.delivery.StartTurns.Need;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StartTurnsTest implements StartTurns.Workers {
  private static final List<Integer> IDS = IntStream.range(0, 100).boxed().toList();
  private static final Duration TURN = Duration.ofMinutes(1);

  @AutoClose
  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).build();

  private final ByteBudget budget = ByteBudget.of(system);
  private final StartTurns turns =
      new StartTurns(this, budget.open("loads", () -> ""), () -> 100, TURN, 1_000);
  private final Set<Integer> running = new HashSet<>();
  private final List<Integer> started = new ArrayList<>();
  private IntUnaryOperator receivers = _ -> 0;
  private boolean isBusy;
  private long now;

  @Test
  void workers_start_as_fast_as_earlier_ones_finish() {
    IDS.forEach(id -> add(id, 10));
    tick(3, Duration.ofSeconds(1));
    assertThat(started).hasSize(10);

    running.removeAll(Set.of(0, 1));
    tick(3, Duration.ofSeconds(1));
    assertThat(started).hasSize(12);
  }

  @Test
  void a_row_that_exceeds_the_share_starts_alone() {
    add(0, 10);
    add(1, 500);
    add(2, 10);
    tick(1, TURN);
    assertThat(running).containsExactly(0);

    running.clear();
    tick(1, TURN);
    assertThat(running).containsExactly(1);
  }

  @Test
  void stuck_workers_make_room_until_each_has_had_a_turn() {
    IDS.forEach(id -> add(id, 10));
    tick(40, TURN);

    assertThat(started).startsWith(IDS.toArray(Integer[]::new));
  }

  @Test
  void beside_workers_that_are_too_busy_to_end_others_start_one_by_one_up_to_a_limit() {
    isBusy = true;
    IDS.forEach(id -> add(id, 10));
    tick(4, TURN);
    assertThat(started).hasSize(11);

    tick(200, TURN);
    assertThat(started).hasSize(40);
  }

  @Test
  void senders_to_a_stuck_receiver_let_another_pass_and_then_stay_in_the_store() {
    receivers = id -> id == 99 ? 2 : 1;
    IDS.forEach(id -> add(id, 10));
    tick(30, Duration.ofSeconds(1));
    assertThat(running).contains(0, 99);

    int loads = started.size();
    tick(30, TURN);
    assertThat(started).hasSize(loads);
  }

  private void add(int id, long bytes) {
    turns.add(new Due(id, "w" + id), bytes, bytes);
  }

  private void tick(int times, Duration step) {
    for (int i = 0; i < times; i++) {
      now += step.toNanos();
      turns.tick(now);
      assertThat(running).hasSizeLessThanOrEqualTo(isBusy ? 40 : 10);
    }
  }

  private static int number(Due id) {
    return (int) id.millis();
  }

  @Override
  public void start(List<Due> ids, Runnable done) {
    for (Due id : ids) {
      started.add(number(id));
      running.add(number(id));
    }
    done.run();
  }

  @Override
  public Optional<Need> running(Due id) {
    return Optional.of(idle(id)).filter(_ -> running.contains(number(id)));
  }

  @Override
  public Need idle(Due id) {
    return started.contains(number(id))
        ? new Need(10, receivers.applyAsInt(number(id)))
        : Need.UNKNOWN;
  }

  @Override
  public void evict(Due id) {
    if (!isBusy && running.remove(number(id))) {
      add(number(id), 10);
    }
  }
}
