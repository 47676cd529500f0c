package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dead members are also probed over streams. */
class ReturnWithoutUdpTest {

  @ParameterizedTest
  @CsvSource({
    "3, false, true", "3, true, false", "3, false, false",
    "5, false, true", "5, true, false", "5, false, false"
  })
  void a_node_returns_from_a_cut_without_udp_and_stays(int nodes, boolean receives, boolean sends) {
    for (long seed : SeedRange.seeds(2).toArray()) {
      var cluster = cluster(seed, nodes);
      var simulation = cluster.simulation();
      var sick = cluster.node("n0");
      cluster.nodes().forEach(node -> cluster.network().cut(sick.address(), node.address()));
      simulation.runFor(Duration.ofSeconds(6));
      assertThat(cluster.node("n1").swim().upCount()).isEqualTo(nodes - 1);

      dropDatagrams(cluster, sick, receives, sends);
      cluster.network().heal();

      GossipSteps.converge(cluster, Duration.ofSeconds(10));
      var view = sick.swim().members();
      simulation.runFor(Duration.ofSeconds(12));
      assertThat(cluster.running()).allMatch(node -> node.swim().members().equals(view));
    }
  }

  /** In ten seconds: about three a second for each dead member, and one from each live one. */
  @ParameterizedTest
  @CsvSource({"20, 1, 45", "20, 18, 28"})
  void dead_members_get_few_streams(int nodes, int dead, int streamsMax) {
    var cluster = cluster(1, nodes);
    var gone = List.copyOf(cluster.nodes()).subList(0, dead);
    gone.forEach(cluster::kill);
    GossipSteps.converge(cluster, Duration.ofSeconds(60));
    var effects = new ArrayList<GossipEffect>();
    cluster.observe((_, _, more) -> effects.addAll(more));

    cluster.simulation().runFor(Duration.ofSeconds(10));

    var addresses = gone.stream().map(SimNode::address).toList();
    assertThat(effects)
        .filteredOn(one -> one instanceof GossipEffect.Open(_, var to, _) && addresses.contains(to))
        .hasSizeBetween(1, streamsMax);
  }

  private static void dropDatagrams(
      GossipSim cluster, SimNode sick, boolean receives, boolean sends) {
    cluster.setDriver(
        (node, input, nowNanos) -> {
          boolean isLost =
              input instanceof GossipInput.Received(var from, _)
                  && !from.equals(node.address())
                  && (node.equals(sick) ? !receives : !sends && from.equals(sick.address()));
          return node.step(isLost ? null : input, nowNanos);
        });
  }

  private static GossipSim cluster(long seed, int nodes) {
    var cluster = new GossipSim(new Simulation(seed), LinkQuality.lan(), GossipOptions.lan());
    cluster.countNoBytes();
    cluster.startJoined(nodes);
    cluster.simulation().runFor(Duration.ofSeconds(1));
    return cluster;
  }
}
