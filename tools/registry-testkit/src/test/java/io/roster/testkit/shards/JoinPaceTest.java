package io.roster.testkit.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.Life;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Callers wait while their shard moves, so a new node gets only what it can start quickly. */
class JoinPaceTest {
  private static final int MANY = 200;

  private final ShardsSim world = new ShardsSim(new Simulation(1), new ShardsSim.Plan(1, true));
  private final SimShardNode source = world.nodes().getFirst();

  @Test
  void large_shards_move_when_their_target_has_started() {
    SimShardNode target = joinAmong(MANY);
    target.isStarting = true;
    world.simulation.runFor(Duration.ofSeconds(4));
    assertThat(idsOn(target)).isZero();

    target.isStarting = false;
    world.simulation.runFor(Duration.ofSeconds(2));
    assertThat(idsOn(target)).isPositive();
  }

  @Test
  void the_second_source_begins_a_second_after_the_first() {
    SimShardNode second = joinAmong(MANY);
    world.awaitCalm();
    var _ = world.join();
    SimShardNode target = world.nodes().getLast();
    target.isStarting = true;
    world.simulation.runFor(Duration.ofMillis(500));
    for (SimShardNode old : List.of(source, second)) {
      var weightless = new Placement.Node(old.id, 0, false, false);
      world.nodes().forEach(it -> it.execute(() -> it.node.onUp(weightless)));
    }
    world.simulation.runFor(Duration.ofSeconds(4));
    int onFirst = idsOn(source);
    int onSecond = idsOn(second);

    target.isStarting = false;
    world.simulation.runFor(Duration.ofMillis(700));
    assertThat(idsOn(source)).isLessThan(onFirst);
    assertThat(idsOn(second)).isPositive().isEqualTo(onSecond);

    world.simulation.runFor(Duration.ofSeconds(3));
    assertThat(idsOn(target)).isEqualTo(MANY);
  }

  @Test
  void a_called_worker_starts_before_the_idle_ones_that_have_moved_with_it() {
    SimShardNode target = joinAmong(10 * MANY);
    runUntil(
        "a first start",
        () -> workersOn(target).stream().anyMatch(it -> it.life() == Life.SERVING));
    List<Activation> moved =
        target.node.shards().stream()
            .filter(it -> it.phase() == Shard.Phase.OPEN && it.size() > 1)
            .findFirst()
            .orElseThrow()
            .activations();

    world.write(target, moved.getLast().name());
    runUntil("its start", () -> moved.getLast().life() == Life.SERVING);

    assertThat(moved)
        .filteredOn(it -> it.life() == Life.LOADING)
        .hasSizeGreaterThan(moved.size() / 2);
    world.awaitCalm();
    world.simulation.runFor(Duration.ofSeconds(2));
    assertThat(moved).noneMatch(it -> it.life() == Life.LOADING);
  }

  @Test
  void a_start_that_never_ends_delays_them_for_ten_seconds() {
    SimShardNode target = joinAmong(MANY);
    target.isStarting = true;
    world.simulation.runFor(Duration.ofSeconds(9));
    assertThat(idsOn(target)).isZero();

    world.simulation.runFor(Duration.ofSeconds(4));
    assertThat(idsOn(target)).isPositive();
  }

  @Test
  void small_shards_do_not_wait_for_the_start() {
    SimShardNode target = joinAmong(20);
    target.isStarting = true;
    world.simulation.runFor(Duration.ofSeconds(4));
    assertThat(idsOn(target)).isPositive();
  }

  @Test
  void a_drain_does_not_wait_for_the_start() {
    SimShardNode target = joinAmong(MANY);
    target.isStarting = true;
    world.simulation.runFor(Duration.ofSeconds(2));
    var _ = world.drain(source);
    world.simulation.runFor(Duration.ofSeconds(4));
    assertThat(idsOn(target)).isEqualTo(MANY);
  }

  @Test
  void declined_offers_do_not_raise_the_pace() {
    SimShardNode target = joinAmong(MANY);
    target.isFull = true;
    world.simulation.runFor(Duration.ofMillis(500));
    var weightless = new Placement.Node(source.id, 0, false, false);
    world.nodes().forEach(it -> it.execute(() -> it.node.onUp(weightless)));
    int most = 0;
    for (int millis = 0; millis < 6_000; millis++) {
      world.simulation.runFor(Duration.ofMillis(1));
      most = Math.max(most, source.node.moves().size());
    }
    assertThat(most).isOne();

    target.isFull = false;
    world.awaitCalm();
    assertThat(idsOn(target)).isEqualTo(MANY);
  }

  private SimShardNode joinAmong(int ids) {
    for (int i = 0; i < ids; i++) {
      world.write(source, new ProcessName(ShardsSim.PER_ID + "/" + i));
    }
    world.simulation.runFor(Duration.ofSeconds(1));
    var _ = world.join();
    return world.nodes().getLast();
  }

  private void runUntil(String goal, BooleanSupplier holds) {
    var _ = world.simulation.runUntil(goal, Duration.ofSeconds(20), holds);
  }

  private static List<Activation> workersOn(SimShardNode host) {
    return host.node.shards().stream()
        .flatMap(it -> it.activations().stream())
        .filter(it -> !it.isDeclared())
        .toList();
  }

  private static int idsOn(SimShardNode host) {
    return host.node.shards().stream()
        .filter(shard -> !shard.ownership().shard().isDeclared())
        .mapToInt(Shard::size)
        .sum();
  }
}
