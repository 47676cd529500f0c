package io.roster.testkit.shards;

import static java.util.Comparator.comparingInt;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A drained node may stop at once, and with it the old names of its workers. */
class DrainTest {

  @Test
  void large_shards_wait_for_their_turn_after_a_join_but_not_in_a_drain() {
    var world = new ShardsSim(new Simulation(1), new ShardsSim.Plan(2, true));
    SimShardNode node =
        world.nodes().stream().max(comparingInt(it -> it.shards.all().size())).orElseThrow();
    ProcessName id =
        ShardsSim.WORKERS.stream()
            .filter(it -> !ShardsSim.shardOf(it).isDeclared())
            .findFirst()
            .orElseThrow();
    for (int i = 0; i < 150 * ShardsSim.SHARDS; i++) {
      world.write(node, new ProcessName(id + "-" + i));
    }
    world.simulation.runFor(Duration.ofSeconds(2));

    Runnable undrain = world.drain(node);
    var _ = world.simulation.runUntil("drained", Duration.ofMillis(2_500), node.node::isEmpty);
    undrain.run();
    world.simulation.runFor(Duration.ofMillis(2_500));
    assertThat(node.shards.activations()).hasSizeLessThan(2);
    world.simulation.runFor(Duration.ofSeconds(3));
    assertThat(node.shards.activations()).hasSizeGreaterThan(100);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void a_node_is_drained_only_when_its_workers_run_elsewhere(long seed) {
    var world = new ShardsSim(new Simulation(seed), new ShardsSim.Plan(2, true));
    List<SimShardNode> nodes = world.nodes();
    int index = nodes.getFirst().processes.isEmpty() ? 1 : 0;
    SimShardNode source = nodes.get(index);
    SimShardNode target = nodes.get(1 - index);

    var _ = world.inject(new FaultSchedule.Fault<>(ShardsSim.Kind.DRAIN, 0, 0, index, 0));
    var _ = world.simulation.runUntil("drained", Duration.ofSeconds(10), source.node::isEmpty);

    assertThat(target.processes.values()).isNotEmpty().allMatch(SimProcess::hasLoaded);
  }
}
