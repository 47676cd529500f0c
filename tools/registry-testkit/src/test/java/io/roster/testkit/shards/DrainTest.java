package io.roster.testkit.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A drained node may stop at once, and with it the old names of its workers. */
class DrainTest {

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
