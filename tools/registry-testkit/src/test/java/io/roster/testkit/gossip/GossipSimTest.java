package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class GossipSimTest {

  private static final Duration LONG = Duration.ofSeconds(60);

  static LongStream seeds() {
    return SeedRange.seeds(20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodes_that_start_together_find_each_other(long seed) {
    var cluster = cluster(seed, 0.01);

    GossipSteps.startCold(cluster, 5, 1);

    var took = converge(cluster);
    assertThat(took).isLessThan(Duration.ofSeconds(3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_crash_is_seen_by_all(long seed) {
    var cluster = joined(seed, 5);

    cluster.crash(cluster.node("n3"));

    var took = until(cluster, "n3 dead", () -> allSee(cluster, "n3", MemberState.DEAD));
    assertThat(took).isLessThan(Duration.ofSeconds(4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_process_that_died_on_a_live_host_is_seen_sooner(long seed) {
    var cluster = joined(seed, 5);

    cluster.kill(cluster.node("n3"));

    var took = until(cluster, "n3 dead", () -> allSee(cluster, "n3", MemberState.DEAD));
    assertThat(took).isLessThan(Duration.ofSeconds(2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_leave_is_detected_quickly_and_is_not_a_death(long seed) {
    var cluster = joined(seed, 5);

    cluster.leave(cluster.node("n3"));

    var took = until(cluster, "n3 gone", () -> allSee(cluster, "n3", MemberState.LEFT));
    assertThat(took).isLessThan(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_split_longer_than_every_timer_heals_without_a_seed(long seed) {
    var cluster = joined(seed, 5);
    var simulation = cluster.simulation();
    cluster.network().split(List.of(addresses(0, 1), addresses(2, 3, 4)));
    // Three minutes exceed every timer; one seed also tests an hour.
    simulation.runFor(seed == 1 ? Duration.ofHours(1) : Duration.ofMinutes(3));
    assertThat(cluster.node("n0").swim().upCount()).isEqualTo(2);
    assertThat(cluster.node("n4").swim().upCount()).isEqualTo(3);

    cluster.network().heal();

    var took = converge(cluster);
    assertThat(took).isLessThan(Duration.ofSeconds(4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_heal_causes_no_deaths(long seed) {
    var cluster = joined(seed, 6);
    cluster.network().split(List.of(addresses(0, 1, 2), addresses(3, 4, 5)));
    cluster.simulation().runFor(Duration.ofSeconds(10));
    var downs = losses(cluster);

    cluster.network().heal();
    converge(cluster);

    assertThat(downs).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_split_heals_within_three_seconds_of_its_end(long seed) {
    var cluster = joined(seed, 10);
    cluster.network().split(List.of(addresses(0, 1, 2, 3), addresses(4, 5, 6, 7, 8, 9)));
    cluster.simulation().runFor(Duration.ofSeconds(10));

    cluster.network().heal();

    assertThat(converge(cluster)).isLessThan(Duration.ofSeconds(3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void push_pull_repairs_rumors_that_were_lost_during_a_heal(long seed) {
    // Few retransmissions and high loss make some node miss a rumor. The periodic push-pull is too
    // rare to repair that.
    var options =
        GossipOptions.lan().withRetransmitMultiplier(1).withSyncInterval(Duration.ofHours(1));
    var cluster = cluster(seed, 0.2, options);
    cluster.startJoined(40);
    cluster.simulation().runFor(Duration.ofSeconds(1));
    var smaller = IntStream.range(0, 16).mapToObj(GossipSim::address).toList();
    var larger = IntStream.range(16, 40).mapToObj(GossipSim::address).toList();
    cluster.network().split(List.of(smaller, larger));
    cluster.simulation().runFor(Duration.ofSeconds(10));

    cluster.network().heal();

    assertThat(converge(cluster)).isLessThan(Duration.ofSeconds(20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_blocked_node_accuses_nobody(long seed) {
    var cluster = joined(seed, 10);
    var lost = losses(cluster);

    cluster.hold(cluster.node("n3"), SimNode.State.BLOCKED, Duration.ofSeconds(20));
    cluster.simulation().runFor(Duration.ofSeconds(25));

    // The others correctly declared it dead.
    assertThat(lost).isNotEmpty().allMatch(line -> line.endsWith("lost n3#1"));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_node_that_cannot_send_or_cannot_receive_accuses_nobody(long seed) {
    var cluster = joined(seed, 10);
    var lost = losses(cluster);

    cluster.hold(cluster.node("n3"), SimNode.State.DEAF, Duration.ofSeconds(20));
    cluster.hold(cluster.node("n5"), SimNode.State.MUTE, Duration.ofSeconds(20));
    cluster.simulation().runFor(Duration.ofSeconds(19));
    assertThat(lost)
        .isNotEmpty()
        .allMatch(line -> line.endsWith("lost n3#1") || line.endsWith("lost n5#1"));

    converge(cluster);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void cpu_starvation_of_all_nodes_causes_no_deaths(long seed) {
    var cluster = joined(seed, 5);
    var lost = losses(cluster);
    var random = cluster.simulation().random();

    for (int turn = 0; turn < 300; turn++) {
      for (SimNode node : cluster.nodes()) {
        cluster.pause(node, Duration.ofMillis(random.nextLong(20, 600)));
      }
      cluster.simulation().runFor(Duration.ofMillis(random.nextLong(10, 100)));
    }

    assertThat(lost).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_process_that_is_paused_for_two_seconds_stays_a_member(long seed) {
    var cluster = joined(seed, 5);
    var lost = losses(cluster);

    cluster.pause(cluster.node("n3"), Duration.ofSeconds(2));
    cluster.simulation().runFor(Duration.ofSeconds(10));

    assertThat(lost).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_process_that_stays_stopped_is_seen_dead_by_all_within_two_and_a_half_seconds(long seed) {
    var cluster = joined(seed, 8);

    cluster.pause(cluster.node("n3"), Duration.ofSeconds(20));

    var took = until(cluster, "n3 dead", () -> allSee(cluster, "n3", MemberState.DEAD));
    assertThat(took).isLessThan(Duration.ofMillis(2_500));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_paused_process_learns_whether_it_was_declared_dead(long seed) {
    var cluster = joined(seed, 5);
    var lost = losses(cluster);
    var heard = new ArrayList<GossipEffect>();
    cluster.observe(
        (_, _, effects) ->
            effects.stream()
                .filter(GossipEffect.DeclaredDead.class::isInstance)
                .forEach(heard::add));

    cluster.pause(cluster.node("n3"), Duration.ofMillis(1_900 + 50 * (seed % 20)));
    cluster.simulation().runFor(Duration.ofSeconds(10));

    assertThat(heard).hasSize(lost.isEmpty() ? 0 : 1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_suspicion_does_not_delay_the_detection_of_a_kill(long seed) {
    var cluster = joined(seed, 8);
    cluster.pause(cluster.node("n3"), Duration.ofSeconds(20));
    cluster.simulation().runFor(Duration.ofMillis(500));

    cluster.kill(cluster.node("n3"));

    var took = until(cluster, "n3 dead", () -> allSee(cluster, "n3", MemberState.DEAD));
    assertThat(took).isLessThan(Duration.ofMillis(800));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_node_that_was_just_paused_may_be_paused_for_longer(long seed) {
    var cluster = joined(seed, 5);
    var lost = losses(cluster);

    for (int millis : new int[] {1_500, 700, 4_000}) {
      cluster.pause(cluster.node("n3"), Duration.ofMillis(millis));
      cluster.simulation().runFor(Duration.ofMillis(millis + 3_000));
    }

    assertThat(lost).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void old_pauses_do_not_delay_the_detection_of_a_hang(long seed) {
    var cluster = joined(seed, 8);
    cluster.pause(cluster.node("n3"), Duration.ofMillis(1_500));
    cluster.simulation().runFor(Duration.ofMillis(6_500));

    cluster.pause(cluster.node("n3"), Duration.ofSeconds(20));

    var took = until(cluster, "n3 dead", () -> allSee(cluster, "n3", MemberState.DEAD));
    assertThat(took).isLessThan(Duration.ofMillis(2_500));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_link_cut_between_two_members_accuses_neither(long seed) {
    var cluster = joined(seed, 5);
    cluster.network().cut(GossipSim.address(0), GossipSim.address(1));

    cluster.simulation().runFor(Duration.ofSeconds(20));

    assertThat(cluster.running())
        .allSatisfy(node -> assertThat(node.swim().upCount()).isEqualTo(5));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_restart_replaces_the_old_incarnation(long seed) {
    var cluster = joined(seed, 4);

    var again = cluster.restart(cluster.node("n2"), addresses(0));

    converge(cluster);
    assertThat(cluster.node("n0").swim().member(new NodeName("n2")).orElseThrow().id())
        .isEqualTo(again.id());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void when_all_restart_at_once_all_find_each_other(long seed) {
    var cluster = joined(seed, 5);
    cluster.simulation().runFor(Duration.ofSeconds(2));

    List.copyOf(cluster.nodes()).forEach(node -> cluster.restart(node, addresses(0)));

    assertThat(converge(cluster)).isLessThan(Duration.ofSeconds(5));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_later_incarnation_of_a_name_survives(long seed) {
    var cluster = joined(seed, 3);
    var name = new NodeName("n1");
    var first = cluster.node("n1");

    var second = cluster.start(new NodeId(name, 7), 9, addresses(0));

    until(cluster, "the first replaced", () -> first.state() == SimNode.State.LEFT);
    converge(cluster);
    assertThat(cluster.node("n0").swim().member(name).orElseThrow().id()).isEqualTo(second.id());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void with_equal_incarnations_the_greater_address_survives(long seed) {
    var cluster = joined(seed, 3);
    var first = cluster.node("n1");

    var twin = cluster.start(first.id(), 9, addresses(0));

    until(cluster, "the first replaced", () -> first.state() == SimNode.State.LEFT);
    converge(cluster);
    assertThat(twin.isRunning()).isTrue();
    assertThat(cluster.node("n0").swim().member(first.name()).orElseThrow().gossipAddress())
        .isEqualTo(twin.address());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void duplicates_detect_each_other_without_a_third_node(long seed) {
    var cluster = joined(seed, 1);
    var first = cluster.node("n0");
    // Makes the second process's first join fail.
    cluster.hold(first, SimNode.State.DEAF, Duration.ofSeconds(3));

    var twin = cluster.start(first.id(), 9, addresses(0));

    until(
        cluster,
        "one replaced",
        () -> first.state() == SimNode.State.LEFT || twin.state() == SimNode.State.LEFT);
    assertThat(cluster.simulation().trace()).contains("is replaced by n0#1");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_leave_stops_every_process_with_that_incarnation(long seed) {
    var cluster = joined(seed, 3);
    var first = cluster.node("n1");
    cluster.leave(first);
    cluster.simulation().runFor(Duration.ofSeconds(1));

    var twin = cluster.start(first.id(), 9, addresses(0));

    until(cluster, "the second replaced", () -> twin.state() == SimNode.State.LEFT);
    converge(cluster);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_origin_of_the_clock_does_not_matter(long seed) {
    var runs = new ArrayList<String>();
    for (long origin : new long[] {0, -Duration.ofDays(400).toNanos()}) {
      var cluster = cluster(seed, 0.01);
      cluster.setClock(_ -> cluster.simulation().nowNanos() + origin);
      GossipSteps.startCold(cluster, 4, 1);
      cluster.simulation().runFor(Duration.ofSeconds(2));
      cluster.crash(cluster.node("n3"));
      cluster.simulation().runFor(Duration.ofSeconds(5));
      runs.add(cluster.simulation().trace());
    }

    assertThat(runs.getFirst()).isEqualTo(runs.getLast()).contains("down n3#1 DEAD");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_resumed_node_accuses_nobody_and_rejoins_quickly(long seed) {
    var cluster = joined(seed, 5);
    var stopped = cluster.node("n2");
    var accused = new ArrayList<String>();
    cluster.pause(stopped, Duration.ofSeconds(90));
    cluster.simulation().runFor(Duration.ofMillis(89_999));
    cluster.observe(
        (node, _, effects) -> {
          for (GossipEffect effect : effects) {
            if (effect instanceof GossipEffect.Announce(MemberEvent.Down(var member))) {
              accused.add(node.id() + " lost " + member.id());
            }
          }
        });

    var took = converge(cluster);

    assertThat(took).isLessThan(Duration.ofSeconds(4));
    assertThat(accused).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void five_percent_loss_causes_no_deaths(long seed) {
    var cluster = cluster(seed, 0.05);
    cluster.startJoined(10);
    var dead = new ArrayList<NodeId>();
    cluster.observe(
        (_, _, effects) -> {
          for (GossipEffect effect : effects) {
            if (effect instanceof GossipEffect.Announce(MemberEvent.Down(var member))) {
              dead.add(member.id());
            }
          }
        });

    cluster.simulation().runFor(LONG);

    assertThat(dead).isEmpty();
  }

  @Test
  void with_ten_percent_loss_most_suspicions_end_after_the_minimum_timeout() {
    var took = LongStream.rangeClosed(1, 20).mapToObj(GossipSimTest::suspectedToDead).sorted();

    var options = GossipOptions.lan();
    var least = options.suspicionMin(30);
    assertThat(took.skip(10).findFirst().orElseThrow())
        .isLessThan(least.plus(options.probeInterval()));
  }

  private static Duration suspectedToDead(long seed) {
    var cluster = cluster(seed, 0.1);
    cluster.startJoined(30);
    cluster.simulation().runFor(Duration.ofSeconds(1));
    cluster.crash(cluster.node("n3"));
    until(cluster, "n3 suspected", () -> anySees(cluster, "n3", MemberState.SUSPECT));
    return until(cluster, "n3 dead", () -> allSee(cluster, "n3", MemberState.DEAD));
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.2, 0.3})
  void load_grows_gently_with_loss(double lost) {
    long usual = quietLoad(0.01);

    assertThat(quietLoad(lost)).isLessThan((lost > 0.2 ? 6 : 3) * usual);
  }

  private static long quietLoad(double lost) {
    var cluster = cluster(1, lost);
    cluster.startJoined(50);
    cluster.simulation().runFor(Duration.ofSeconds(6));
    return cluster.nodes().stream().mapToLong(SimNode::bytes).sum();
  }

  private static List<String> losses(GossipSim cluster) {
    var lost = new ArrayList<String>();
    cluster.observe(
        (node, _, effects) -> {
          for (GossipEffect effect : effects) {
            if (effect instanceof GossipEffect.Announce(MemberEvent.Down(var member))) {
              lost.add(node.id() + " lost " + member.id());
            }
          }
        });
    return lost;
  }

  private static GossipSim joined(long seed, int nodes) {
    var cluster = cluster(seed, 0.01);
    cluster.startJoined(nodes);
    cluster.simulation().runFor(Duration.ofSeconds(1));
    return cluster;
  }

  private static GossipSim cluster(long seed, double loss) {
    return cluster(seed, loss, GossipOptions.lan());
  }

  private static GossipSim cluster(long seed, double loss, GossipOptions options) {
    var simulation = new Simulation(seed);
    var cluster = new GossipSim(simulation, LinkQuality.lan().losing(loss), options);
    cluster.observe(new GossipInvariants(cluster));
    return cluster;
  }

  private static List<InetSocketAddress> addresses(int... indexes) {
    return IntStream.of(indexes).mapToObj(GossipSim::address).toList();
  }

  private static boolean allSee(GossipSim cluster, String name, MemberState state) {
    return cluster.running().stream()
        .allMatch(node -> node.swim().member(new NodeName(name)).orElseThrow().state() == state);
  }

  private static boolean anySees(GossipSim cluster, String name, MemberState state) {
    return cluster.running().stream()
        .anyMatch(node -> node.swim().member(new NodeName(name)).orElseThrow().state() == state);
  }

  private static Duration converge(GossipSim cluster) {
    return GossipSteps.converge(cluster, LONG);
  }

  private static Duration until(
      GossipSim cluster, String goal, java.util.function.BooleanSupplier reached) {
    return cluster.simulation().runUntil(goal, LONG, reached);
  }
}
