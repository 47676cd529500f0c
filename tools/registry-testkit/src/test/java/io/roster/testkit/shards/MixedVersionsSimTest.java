package io.roster.testkit.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.testkit.shards.ShardsSim.Kind;
import io.roster.testkit.shards.ShardsSim.Plan;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes a, b and c have version 1 of the states, and d and e have version 2. */
class MixedVersionsSimTest {

  private static final Plan DATABASE = new Plan(3, true);

  /** A database, the memory store with a majority list, and the memory store with voters. */
  private static final List<Plan> PLANS =
      List.of(DATABASE, new Plan(3, true, true, false, true), new Plan(3, true, true, true, true));

  private static final Duration WHILE = Duration.ofSeconds(8);

  static LongStream seeds() {
    return SeedRange.seeds(3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void newer_states_stay_with_their_readers_through_a_drain_a_sickness_and_a_crash(long seed) {
    ShardsSim world = withNewerStates(new Simulation(seed), planOf(seed));
    SimShardNode d = world.nodes().get(3);
    SimShardNode e = world.nodes().get(4);
    world.startCalling();

    Runnable undrain = world.drain(d);
    runOnlyOnReaders(world);
    undrain.run();
    setAside(world, Set.of(d.id.name(), e.id.name()));
    runOnlyOnReaders(world);
    setAside(world, Set.of(e.id.name()));
    runOnlyOnReaders(world);
    assertThat(e.shards.all()).isEmpty();

    setAside(world, Set.of());
    Runnable restart = world.kill(d);
    world.version = 1;
    world.later(500, restart); // it has never met the owner of the free shards
    runOnlyOnReaders(world);

    world.stopCalling();
    world.awaitCalm();
    assertAllAnswer(world);
    assertThat(world.sent).noneMatch(MixedVersionsSimTest::isUnreadable);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void newer_states_return_to_a_reader_that_has_another_name(long seed) {
    ShardsSim world = withNewerStates(new Simulation(seed), planOf(seed));
    for (SimShardNode reader : world.nodes().subList(3, 5)) {
      var _ = world.kill(reader);
      world.simulation.runFor(WHILE);
    }
    assertThat(world.readAll(world.nodes())).allMatch(MixedVersionsSimTest::isUnreadable);

    var _ = world.join();
    world.awaitCalm();

    runOnlyOnReaders(world);
    assertAllAnswer(world);
  }

  @Test
  void after_a_restart_of_all_nodes_a_failed_start_moves_the_shard_to_a_reader() {
    ShardsSim world = withNewerStates(new Simulation(1), DATABASE);
    List<Runnable> restarts = world.nodes().stream().map(world::kill).toList();
    for (int i = 0; i < restarts.size(); i++) {
      world.version = i < 4 ? 1 : 2;
      restarts.get(i).run();
    }
    world.simulation.runFor(WHILE);
    world.awaitCalm();

    assertThat(world.readAll(world.nodes())).anyMatch(MixedVersionsSimTest::isUnreadable);
    world.simulation.runFor(WHILE);

    assertAllAnswer(world);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void nodes_that_return_to_release_7_get_shards_again(long seed) {
    ShardsSim world = withNewerStates(new Simulation(seed), planOf(seed));
    for (SimShardNode old : world.nodes().subList(0, 3)) {
      world.kill(old).run();
      world.nodes().getLast().ignoresVersions = true;
      world.simulation.runFor(WHILE);
    }

    SimShardNode d = world.nodes().getFirst();
    assertThat(world.nodes())
        .as("the nodes that would send d the due ids of its shards")
        .filteredOn(it -> d.node.placesAlike(it.id, ShardsSim.PER_ID))
        .hasSize(2)
        .noneMatch(it -> it.ignoresVersions);

    world.awaitCalm();
    assertThat(world.nodes()).anyMatch(it -> it.ignoresVersions && !it.shards.all().isEmpty());
    assertAllAnswer(world);
  }

  /** Nodes that disagree could leave a shard to each other, or pass it back and forth. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void all_nodes_agree_on_each_place_after_any_faults(long seed) {
    var random = new SplittableRandom(seed);
    var kinds = List.of(Kind.KILL, Kind.DRAIN, Kind.PAUSE, Kind.SPLIT, Kind.RESET_LINK);
    FaultSchedule.random(
            random, kinds, Duration.ofSeconds(4), Duration.ofSeconds(1), Duration.ofSeconds(4))
        .check(
            seed,
            (simulation, schedule) -> {
              ShardsSim world = withNewNodes(simulation, DATABASE);
              world.startCalling();
              schedule.run(
                  simulation,
                  fault -> {
                    world.version = 1 + world.random.nextInt(2);
                    return world.inject(fault);
                  });
              world.stopCalling();
              world.version = 2;
              world.kill(world.nodes().getFirst()).run();
              world.awaitCalm();
              var _ = world.readAll(world.nodes()); // the faults may have erased all memory
              simulation.runFor(WHILE);

              world.awaitCalm();
              assertAllAnswer(world);
            });
  }

  private static Plan planOf(long seed) {
    return PLANS.get((int) (seed % PLANS.size()));
  }

  private static ShardsSim withNewNodes(Simulation simulation, Plan plan) {
    var world = new ShardsSim(simulation, plan);
    world.version = 2;
    var _ = world.join();
    var _ = world.join();
    world.awaitCalm();
    return world;
  }

  /** All workers have stored their states on d or e. */
  private static ShardsSim withNewerStates(Simulation simulation, Plan plan) {
    ShardsSim world = withNewNodes(simulation, plan);
    List<Runnable> undrains = world.nodes().subList(0, 3).stream().map(world::drain).toList();
    simulation.runFor(WHILE);
    ShardsSim.WORKERS.forEach(worker -> world.write(world.nodes().getLast(), worker));
    simulation.runFor(Duration.ofSeconds(1));
    undrains.forEach(Runnable::run);
    runOnlyOnReaders(world);
    return world;
  }

  private static void setAside(ShardsSim world, Set<NodeName> sick) {
    world.nodes().forEach(it -> it.execute(() -> it.node.onAside(sick)));
  }

  private static void runOnlyOnReaders(ShardsSim world) {
    for (long millis = 0; millis < WHILE.toMillis(); millis += 20) {
      world.simulation.runFor(Duration.ofMillis(20));
      for (SimShardNode node : world.nodes()) {
        if (node.version == 1 && !node.shards.all().isEmpty()) {
          List<Ownership> headers = node.query(WorkerStore::headers);
          throw world.simulation.failure(
              "expected no shard on " + node + ", got: " + headers, null);
        }
      }
    }
  }

  private static boolean isUnreadable(SimEnvelope envelope) {
    return String.valueOf(envelope.failure).contains(SimShardNode.UNREADABLE);
  }

  private static void assertAllAnswer(ShardsSim world) {
    assertThat(world.readAll(world.nodes())).allMatch(read -> read.isAnswered);
  }
}
