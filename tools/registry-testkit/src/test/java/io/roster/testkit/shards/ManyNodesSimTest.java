package io.roster.testkit.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.shard.Placement;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A large cluster with a database. The {@link Ledger} checks each write and reply. */
@Tag("slow")
class ManyNodesSimTest {

  private static ShardsSim cluster(int nodes) {
    return new ShardsSim(
        new Simulation(Long.getLong("sim.seed", 1)), new ShardsSim.Plan(nodes, true));
  }

  /** {@code -Dsim.restarts=100} restarts all nodes. */
  @Test
  void a_hundred_nodes_survive_a_rolling_restart_and_the_loss_of_a_third() {
    ShardsSim world = cluster(100);
    world.startCalling();
    for (SimShardNode node : world.nodes().subList(0, Integer.getInteger("sim.restarts", 2))) {
      var _ = world.drain(node);
      var _ =
          world.simulation.runUntil(
              "the drain of " + node, Duration.ofSeconds(20), node.node::isEmpty);
      world.kill(node).run();
      world.database.leave(node.id);
      world.awaitCalm();
    }

    Duration begin = world.simulation.now();
    world.nodes().subList(0, 33).forEach(world::kill);
    world.awaitCalm();
    Duration failover = world.simulation.now().minus(begin);
    world.stopCalling();

    assertThat(failover).isLessThan(Duration.ofSeconds(2));
    assertThat(world.readAll(world.nodes())).allMatch(read -> read.isAnswered);
  }

  @Test
  void a_suspect_does_not_stop_the_moves_between_other_nodes() {
    ShardsSim world = cluster(17);
    SimShardNode returning = world.nodes().getLast();
    Runnable undrain = world.drain(returning);
    world.simulation.runFor(Duration.ofSeconds(2));
    assertThat(returning.shards.all()).isEmpty();
    var suspect = new Placement.Node(world.nodes().getFirst().id, 1, false, true);
    world.nodes().forEach(node -> node.node.onUp(suspect));

    undrain.run();
    world.simulation.runFor(Duration.ofSeconds(1));
    world.awaitCalm();

    assertThat(returning.shards.all()).isNotEmpty();
  }

  @Test
  void a_node_with_unknown_types_does_not_stop_a_failover() {
    ShardsSim world = cluster(3);
    var _ = world.join();
    world.nodes().getLast().hidesTypes = true;
    world.simulation.runFor(Duration.ofSeconds(1));

    world.nodes().subList(0, 2).forEach(world::kill);
    world.simulation.runFor(Duration.ofSeconds(5));

    assertThat(world.nodes().stream().mapToInt(node -> node.shards.all().size()).sum())
        .isEqualTo(ShardsSim.SHARDS + 1);
  }
}
