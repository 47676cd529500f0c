package io.roster.testkit.shards;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LateAnswerTest {

  @Test
  void a_late_answer_that_a_worker_does_not_exist_leaves_its_new_declaration_alone() {
    var world = new ShardsSim(new Simulation(1), new ShardsSim.Plan(2, true));
    SimShardNode asker = world.nodes().getFirst();
    SimShardNode starter = world.nodes().getLast();
    var name = new ProcessName("late");
    ShardId shard = ShardId.declared(name);

    asker.answerDelay = Duration.ofMillis(500);
    asker.router.send(
        shard, new SimEnvelope(asker, name, ShardEnvelope.Kind.WAKE, SimEnvelope.READ, true));
    world.simulation.runFor(Duration.ofMillis(50));
    asker.answerDelay = Duration.ZERO;
    starter.execute(
        () -> starter.node.declared().declare(name, ShardsSim.DECLARED, ByteString.EMPTY, _ -> {}));
    world.simulation.runFor(Duration.ofSeconds(5));

    assertThat(world.database.headers(List.of(shard))).hasSize(1);
    assertThat(world.nodes()).allMatch(node -> node.router.target(shard).isPresent());
  }

  @Test
  void a_stop_that_reaches_the_store_late_leaves_the_next_worker_of_that_name_alone() {
    var world = new ShardsSim(new Simulation(1), new ShardsSim.Plan(2, true));
    SimShardNode stopper = world.nodes().getFirst();
    SimShardNode starter = world.nodes().getLast();
    ProcessName name = ShardsSim.WORKERS.getFirst();
    var shard = List.of(ShardId.declared(name));

    stopper.storeCuts++;
    stopper.execute(() -> stopper.node.declared().undeclare(name));
    world.simulation.runFor(Duration.ofSeconds(10));
    starter.execute(
        () -> starter.node.declared().declare(name, ShardsSim.DECLARED, ByteString.EMPTY, _ -> {}));
    world.simulation.runFor(Duration.ofSeconds(10));
    assertThat(world.database.headers(shard)).hasSize(1);
    stopper.storeCuts--;
    world.simulation.runFor(Duration.ofSeconds(10));

    assertThat(world.database.headers(shard)).hasSize(1);
  }
}
