package io.roster.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.node.fleet.internal.host.ShardLoop;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RestingLoopTest {
  private final Simulation simulation = new Simulation(1, false);
  private boolean isIdle = true;
  private int ticks;

  @Test
  void the_loop_of_the_shards_rests_only_while_it_is_idle_and_gets_no_task() {
    try (var system = ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).build()) {
      var _ = system.extension(Part.Schedulers.class, () -> _ -> new SimScheduler(simulation));
      var loop = new ShardLoop(system.node(), Part.start(system, "workers"));
      loop.start(
          () -> {
            ticks++;
            var _ = loop.restIf(isIdle);
          },
          () -> {});

      for (int i = 0; i < 2; i++) {
        loop.execute(() -> {});
        assertThat(ticksIn(5)).isBetween(100, 101);
        assertThat(ticksIn(5)).isBetween(10, 11);
      }
      isIdle = false;
      assertThat(ticksIn(10)).isBetween(190, 201);
    }
  }

  private int ticksIn(int seconds) {
    ticks = 0;
    simulation.runFor(Duration.ofSeconds(seconds));
    return ticks;
  }
}
