package io.roster.testkit.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A suspected node may be dead, which would change the ring again. */
class SuspicionTest {

  private final ShardsSim world = new ShardsSim(new Simulation(1), new ShardsSim.Plan(2, true));
  private final List<SimShardNode> owners = world.nodes();

  @Test
  void a_suspicion_delays_the_moves_to_a_new_node_for_five_seconds() {
    List<Ownership> before = world.database.headers();
    suspectEachOther(true);

    var _ = world.inject(new FaultSchedule.Fault<>(ShardsSim.Kind.JOIN, 0, 0, 0, 0));
    world.simulation.runFor(Duration.ofSeconds(4));
    assertThat(world.database.headers()).isEqualTo(before);

    world.simulation.runFor(Duration.ofSeconds(6));
    assertThat(world.database.headers()).isNotEqualTo(before);

    suspectEachOther(false);
    world.awaitCalm();
    assertThat(world.nodes().getLast().shards.all()).isNotEmpty();
  }

  private void suspectEachOther(boolean isSuspect) {
    for (int i = 0; i < 2; i++) {
      SimShardNode observer = owners.get(i);
      var peer = new Placement.Node(owners.get(1 - i).id, 1, false, isSuspect);
      observer.execute(() -> observer.onUp(peer));
    }
  }
}
