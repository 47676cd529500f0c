package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All nodes eventually remove members that stay down. */
class ForgettingTest {

  private static final Duration RETENTION = Duration.ofSeconds(60);

  /** Nodes remove expired members about once per minute. */
  private static final Duration CLEANUP_DELAY = Duration.ofSeconds(75);

  static LongStream seeds() {
    return SeedRange.seeds(10);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void down_members_are_kept_until_the_retention_ends(long seed) {
    var cluster = cluster(seed);
    cluster.startJoined(6);
    cluster.simulation().runFor(Duration.ofSeconds(1));
    cluster.crash(cluster.node("n3"));
    cluster.leave(cluster.node("n4"));

    cluster.simulation().runFor(RETENTION.minusSeconds(1));
    assertThat(cluster.running()).allMatch(node -> node.swim().members().size() == 6);

    cluster.simulation().runFor(CLEANUP_DELAY.plusSeconds(5));
    assertThat(cluster.running()).allMatch(node -> node.swim().members().size() == 4);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void no_down_member_remains_after_random_faults(long seed) {
    var cluster = cluster(seed);
    cluster.observe(new GossipInvariants(cluster));
    GossipSteps.startCold(cluster, 5, 5);
    var faults = new RandomFaults(cluster);
    faults.run(RandomFaults.schedule(seed));
    faults.repair();
    cluster.calm();
    GossipSteps.converge(cluster, Duration.ofSeconds(40));

    cluster.simulation().runFor(RETENTION.plus(CLEANUP_DELAY));

    assertThat(cluster.running())
        .allSatisfy(node -> assertThat(node.swim().members()).allMatch(Member::isUp));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_removed_member_can_rejoin(long seed) {
    var cluster = cluster(seed);
    cluster.startJoined(4);
    cluster.simulation().runFor(Duration.ofSeconds(1));
    var gone = cluster.node("n3");
    cluster.crash(gone);
    cluster.simulation().runFor(RETENTION.plus(CLEANUP_DELAY));

    cluster.restart(gone, List.of(GossipSim.address(0)));

    assertThat(GossipSteps.converge(cluster, Duration.ofSeconds(60)))
        .isLessThan(Duration.ofSeconds(3));
  }

  private static GossipSim cluster(long seed) {
    var simulation = new Simulation(seed);
    var options = GossipOptions.lan().withForgetAfter(RETENTION);
    return new GossipSim(simulation, LinkQuality.lan().losing(0.01), options);
  }
}
