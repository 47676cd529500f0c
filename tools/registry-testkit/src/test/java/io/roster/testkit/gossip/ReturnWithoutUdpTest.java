package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gossip with a member whose datagrams do not pass. */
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

  @Test
  void a_node_without_udp_is_noticed_and_survives_a_pause() {
    var cluster = cluster(1, 3);
    var sick = cluster.node("n0");
    var well = cluster.node("n1").swim();
    dropDatagrams(cluster, sick, false, false);
    cluster.simulation().runFor(Duration.ofSeconds(2));
    assertThat(well.members())
        .map(it -> it.id().name())
        .filteredOn(well::lacksUdp)
        .containsExactly(sick.name());
    List<MemberEvent> events = eventsBeside(sick, cluster);

    cluster.pause(sick, Duration.ofMillis(1_200));
    cluster.simulation().runFor(Duration.ofSeconds(5));

    assertThat(sick.swim().isInContact()).isTrue();
    assertThat(events).isNotEmpty().noneMatch(MemberEvent.Down.class::isInstance);
  }

  @Test
  void a_node_without_udp_finds_a_seed_that_was_unreachable_at_first() {
    var cluster = cluster(1, 2);
    var seed = cluster.node("n0").address();
    cluster.network().cut(seed, GossipSim.address(7));
    var sick = cluster.start(new NodeId(new NodeName("late"), 1), 7, List.of(seed));
    dropDatagrams(cluster, sick, false, false);
    cluster.simulation().runFor(Duration.ofSeconds(5));

    cluster.network().heal();
    cluster.simulation().runFor(Duration.ofSeconds(10));

    assertThat(sick.swim().upCount()).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({"3", "10"})
  void a_node_that_is_often_deaf_gets_no_other_suspected(int nodes) {
    var cluster = cluster(1, nodes);
    var sick = cluster.node("n0");
    List<MemberEvent> events = eventsBeside(sick, cluster);
    for (int round = 0; round < 4; round++) {
      cluster.nodes().forEach(node -> cluster.network().cutOneWay(node.address(), sick.address()));
      cluster.simulation().runFor(Duration.ofSeconds(1));
      cluster.network().heal();
      cluster.simulation().runFor(Duration.ofSeconds(3));
      if (round == 0) { // its first accusations may arrive before it is suspected itself
        events.removeIf(event -> !(event instanceof MemberEvent.Down));
      }
    }

    assertThat(events).map(event -> event.member().id()).containsOnly(sick.id());
  }

  private static List<MemberEvent> eventsBeside(SimNode sick, GossipSim cluster) {
    var events = new ArrayList<MemberEvent>();
    cluster.observe(
        (node, _, effects) -> {
          for (GossipEffect effect : effects) {
            if (!node.equals(sick) && effect instanceof GossipEffect.Announce(var event)) {
              events.add(event);
            }
          }
        });
    return events;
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
