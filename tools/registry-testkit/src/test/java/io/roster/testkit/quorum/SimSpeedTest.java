package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The bandwidth of simulated links, and the speed of simulated nodes. */
class SimSpeedTest {
  private final Simulation simulation = new Simulation(1, false);
  private final QuorumSim cluster = new QuorumSim(simulation, 2, _ -> 0);

  @Test
  void names_cross_a_link_at_its_bandwidth() {
    cluster.setBandwidth(80_000);

    assertThat(replicate()).isBetween(Duration.ofSeconds(2), Duration.ofSeconds(4));
    assertThat(cluster.sentBytes()).isGreaterThan(20_000);
  }

  @Test
  void a_slow_node_takes_its_time_for_each_task() {
    cluster.nodes.getFirst().taskTime = Duration.ofMillis(10);

    assertThat(replicate()).isBetween(Duration.ofSeconds(2), Duration.ofSeconds(4));
  }

  /** Registers 20 kB of names. Each takes two tasks: the request, and the store's reply. */
  private Duration replicate() {
    simulation.runFor(Duration.ofSeconds(1));
    for (int i = 0; i < 100; i++) {
      cluster.nodes.getFirst().register(new ProcessName(i + "x".repeat(200)), new Mode.Unique());
    }
    var copy = cluster.nodes.getLast().table.table();
    return simulation.runUntil("replicated", Duration.ofSeconds(30), () -> copy.count("") == 100);
  }
}
