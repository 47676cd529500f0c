package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A second process with the name of a voter. The voters are n0, n1 and n2, and n3 is none. */
class VoterCopiesTest {

  private static final Duration LONG = Duration.ofSeconds(30);
  private static final long FIRST = 5;
  private static final int ELSEWHERE = 9;
  private static final List<InetSocketAddress> ALL =
      IntStream.range(0, 4).mapToObj(GossipSim::address).toList();

  /** Whom any node has announced to its links. */
  private final Set<NodeId> announced = new HashSet<>();

  static LongStream seeds() {
    return SeedRange.seeds(10);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_copy_is_refused_whichever_members_it_knows(long seed) {
    var cluster = cluster(seed, 4);
    var voter = cluster.node("n0");

    for (int i = 0; i <= ALL.size(); i++) {
      var known = i < ALL.size() ? List.of(ALL.get(i)) : ALL;
      assertRefused(cluster, voter, cluster.start(id("n0", FIRST + 1 + i), ELSEWHERE + i, known));
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_copy_with_an_earlier_incarnation_stops(long seed) {
    var cluster = cluster(seed, 4);

    assertRefused(cluster, cluster.node("n0"), cluster.start(id("n0", FIRST - 1), ELSEWHERE, ALL));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_only_node_refuses_its_own_copy(long seed) {
    var cluster = cluster(seed, 1);

    assertRefused(cluster, cluster.node("n0"), cluster.start(id("n0", FIRST + 1), ELSEWHERE, ALL));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_copy_that_started_cut_off_is_refused_after_the_heal(long seed) {
    var cluster = cluster(seed, 4);
    var voter = cluster.node("n0");
    cluster.network().split(List.of(ALL, List.of(GossipSim.address(ELSEWHERE))));
    var copy = cluster.start(id("n0", FIRST + 1), ELSEWHERE, ALL);
    cluster.simulation().runFor(Duration.ofSeconds(10));

    cluster.network().heal();

    assertRefused(cluster, voter, copy);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_member_that_reaches_the_voter_only_through_others_refuses_the_copy(long seed) {
    var cluster = cluster(seed, 4);
    var voter = cluster.node("n0");
    cluster.network().cut(voter.address(), ALL.get(2));

    assertRefused(
        cluster, voter, cluster.start(id("n0", FIRST + 1), ELSEWHERE, List.of(ALL.get(2))));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_short_pause_does_not_cost_a_voter_its_name(long seed) {
    var cluster = cluster(seed, 4);
    var voter = cluster.node("n0");
    cluster.pause(voter, Duration.ofSeconds(1));

    assertRefused(cluster, voter, cluster.start(id("n0", FIRST + 1), ELSEWHERE, ALL));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void copies_of_two_voters_that_have_met_displace_neither(long seed) {
    var cluster = cluster(seed, 4);
    var voters = List.of(cluster.node("n0"), cluster.node("n1"));
    var clones = List.of(GossipSim.address(ELSEWHERE), GossipSim.address(ELSEWHERE + 1));
    cluster.network().split(List.of(ALL, clones));
    cluster.start(id("n0", FIRST + 1), ELSEWHERE, ALL);
    cluster.start(id("n1", FIRST + 1), ELSEWHERE + 1, List.of(clones.getFirst(), ALL.get(2)));
    cluster.simulation().runFor(Duration.ofSeconds(5));

    cluster.network().heal();
    cluster.simulation().runFor(Duration.ofSeconds(10));

    assertThat(voters).allMatch(SimNode::isRunning).allMatch(cluster.node("n2")::seesAlive);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_restart_at_the_same_address_waits_for_no_probe(long seed) {
    var cluster = cluster(seed, 4);

    var next = cluster.restart(cluster.node("n0"), ALL);

    assertThat(timeToJoin(cluster, next)).isLessThan(cluster.options().probeTimeout());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_voter_whose_port_is_closed_is_replaced_within_a_second(long seed) {
    var cluster = cluster(seed, 4);
    cluster.kill(cluster.node("n0"));

    var next = cluster.start(id("n0", FIRST + 1), ELSEWHERE, ALL);

    assertThat(timeToJoin(cluster, next)).isLessThan(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_voter_whose_host_is_gone_is_replaced_as_soon_as_it_is_declared_dead(long seed) {
    var cluster = cluster(seed, 3);
    cluster.crash(cluster.node("n0"));

    var next = cluster.start(id("n0", FIRST + 1), ELSEWHERE, ALL);

    assertThat(timeToJoin(cluster, next)).isLessThan(Duration.ofSeconds(3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_voter_that_was_replaced_during_a_split_stops_after_the_heal(long seed) {
    var cluster = cluster(seed, 4);
    var old = cluster.node("n0");
    var majority = List.of(ALL.get(1), ALL.get(2), GossipSim.address(ELSEWHERE));
    cluster.network().split(List.of(List.of(ALL.get(0), ALL.get(3)), majority));
    var next = cluster.start(id("n0", FIRST + 1), ELSEWHERE, ALL);
    cluster.simulation().runFor(Duration.ofSeconds(15));

    cluster.network().heal();

    timeToJoin(cluster, next);
    GossipSteps.converge(cluster, LONG);
    assertThat(old.isRunning()).isFalse();
    assertThat(next.isRunning()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_node_that_is_no_voter_yields_to_a_later_one(long seed) {
    var cluster = cluster(seed, 4);
    var old = cluster.node("n3");

    timeToJoin(cluster, cluster.start(id("n3", FIRST + 1), ELSEWHERE, ALL));

    GossipSteps.converge(cluster, LONG);
    assertThat(old.isRunning()).isFalse();
  }

  private GossipSim cluster(long seed, int size) {
    var cluster = new GossipSim(new Simulation(seed), LinkQuality.lan(), GossipOptions.lan());
    cluster.protect(name -> !name.value().equals("n3"));
    cluster.observe(
        (node, _, effects) -> {
          for (GossipEffect effect : effects) {
            if (effect instanceof GossipEffect.Announce(var event)) {
              announced.add(event.member().id());
            }
          }
        });
    IntStream.range(0, size).forEach(i -> cluster.start(id("n" + i, FIRST), i, ALL));
    GossipSteps.converge(cluster, LONG);
    cluster.simulation().runFor(Duration.ofSeconds(2));
    return cluster;
  }

  private void assertRefused(GossipSim cluster, SimNode voter, SimNode copy) {
    assertThat(cluster.simulation().reaches(LONG, () -> !copy.isRunning())).isTrue();
    cluster.network().heal();
    GossipSteps.converge(cluster, LONG);
    assertThat(voter.isRunning()).isTrue();
    assertThat(announced).doesNotContain(copy.id());
  }

  /** The simulated time until the second voter and the node have each other in their views. */
  private static Duration timeToJoin(GossipSim cluster, SimNode node) {
    long from = cluster.simulation().nowNanos();
    var peer = cluster.node("n1");
    assertThat(
            cluster.simulation().reaches(LONG, () -> peer.seesAlive(node) && node.seesAlive(peer)))
        .isTrue();
    return Duration.ofNanos(cluster.simulation().nowNanos() - from);
  }

  private static NodeId id(String name, long incarnation) {
    return new NodeId(new NodeName(name), incarnation);
  }
}
