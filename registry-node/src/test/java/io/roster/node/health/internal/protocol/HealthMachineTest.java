package io.roster.node.health.internal.protocol;

import static io.roster.node.health.internal.protocol.JudgedCluster.NEVER;
import static io.roster.node.health.internal.protocol.JudgedCluster.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HealthMachineTest {

  private static final int SEEDS = Integer.getInteger("health.seeds", 3);
  private static final JudgedCluster.Network SLOW = (_, _, _, _) -> 150;

  private JudgedCluster cluster = new JudgedCluster(3, 3, 1);

  @ParameterizedTest
  @CsvSource({"3, 3, 2", "3, 0, 0", "3, 1, 2", "4, 3, 3", "4, 0, 1", "7, 5, 0", "100, 0, 77"})
  void all_nodes_set_a_slow_one_aside_within_five_seconds(int nodes, int voters, int sick) {
    cluster = new JudgedCluster(nodes, voters, 1);
    cluster.afflict(sick, SLOW);
    cluster.run(5_000);

    assertAside(sick, Symptom.SLOW_REPLIES);
    assertThat(cluster.at(sick).aside()).containsExactly(name(sick));
  }

  @ParameterizedTest
  @CsvSource({"5, 20000", "10, 10000", "30, 7000", "50, 7000"})
  void a_node_that_loses_packets_is_set_aside_and_stays_so(int percent, long within) {
    for (int seed = 0; seed < SEEDS; seed++) {
      cluster = new JudgedCluster(3, 3, seed);
      cluster.afflict(seed % 3, cluster.losing(percent));
      cluster.run(within);
      for (int second = 0; second < 20; second++) {
        assertAside(seed % 3, Symptom.SLOW_REPLIES);
        cluster.run(1_000);
      }
    }
  }

  @Test
  void timers_that_are_a_little_late_cost_no_probe_a_whole_round() {
    var random = new Random(1);
    var probedAt = new ArrayList<Long>();
    cluster.timerLateness = () -> random.nextInt(5);
    cluster.network =
        (from, to, path, _) -> {
          if (from == 0 && to == 2 && path == ProbePath.HAZELCAST) {
            probedAt.add(cluster.now);
          }
          return 1;
        };
    cluster.run(20_000);

    assertThat(probedAt)
        .as("both nodes probe in every second round")
        .hasSizeGreaterThanOrEqualTo(2 * 24);
  }

  @Test
  void a_path_that_drops_large_packets_is_found_without_other_traffic() {
    cluster.afflict(2, (from, _, _, bytes) -> from == 2 && bytes > 1_450 ? NEVER : 1);
    cluster.run(6_500);

    assertAside(2, Symptom.NO_LARGE_PACKETS);
    assertThat(cluster.at(0).lines())
        .containsExactly("n102 is sick and set aside: no large packets");
  }

  @ParameterizedTest
  @CsvSource({"true, SLOW_HAZELCAST", "false, SLOW_REPLIES"})
  void one_blocked_port_is_found(boolean isHazelcast, Symptom symptom) {
    cluster.afflict(2, (_, _, path, _) -> (path == ProbePath.HAZELCAST) == isHazelcast ? NEVER : 1);
    cluster.run(5_000);

    assertAside(2, symptom);
  }

  @ParameterizedTest
  @CsvSource({"2000, 500", "3000, 3000", "10000, 11000"})
  void a_flapping_node_is_aside_from_its_second_outage_on(long down, long up) {
    for (int outage = 1; outage <= 5; outage++) {
      cluster.cut(2, down);
      if (outage > 2) {
        assertThat(cluster.at(2).aside()).as("while it is cut off").containsExactly(name(2));
      }
      cluster.heal(2);
      cluster.run(up);
      if (outage > 1) {
        assertAside(2, Symptom.FLAPPING);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"900, 100", "500, 500", "1500, 1500", "2000, 4000"})
  void a_node_that_keeps_pausing_is_set_aside(long paused, long running) {
    for (long start = cluster.now; cluster.now - start < 7_000; cluster.run(running)) {
      cluster.pause(0, paused);
    }

    assertThat(cluster.at(1).aside()).containsExactly(name(0));
    assertThat(cluster.everSick).containsExactly(name(0));
  }

  @Test
  void stalls_that_gossip_does_not_notice_set_a_node_aside_at_the_second() {
    for (int stall = 1; stall <= 2; stall++) {
      assertThat(cluster.everSick).isEmpty();
      long end = cluster.now + 1_700;
      cluster.afflict(
          2, (_, _, path, _) -> path == ProbePath.CONTROL ? Math.max(1, end - cluster.now) : 1);
      cluster.run(6_000);
    }

    assertAside(2, Symptom.SLOW_REPLIES);
  }

  @Test
  void a_node_is_set_aside_at_its_third_crash_in_a_row() {
    for (int crash = 1; crash <= 3; crash++) {
      assertThat(cluster.everSick).isEmpty();
      crashAndRestart(2);
      cluster.run(5_000);
    }

    assertAside(2, Symptom.FLAPPING);
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "1, 3"})
  void of_two_nodes_with_a_bad_link_one_yields(int stays, int yields) {
    cluster = new JudgedCluster(4, 3, 1);
    cluster.afflict(yields, (from, to, _, _) -> from == stays || to == stays ? 300 : 1);
    cluster.run(7_000);
    assertAside(yields, Symptom.BAD_LINK);

    cluster.heal(yields);
    assertThat(timeToReturn()).isLessThan(20_000);
  }

  @Test
  void a_wrong_clock_and_a_lack_of_udp_are_only_reported() {
    cluster.clockOffset[0] = -30_000;
    cluster.input(0, 0, new HealthInput.WithoutUdp(Set.of(name(2))));
    cluster.input(1, 0, new HealthInput.WithoutUdp(Set.of(name(2))));
    cluster.input(2, 0, new HealthInput.WithoutUdp(Set.of(name(0), name(1))));
    cluster.run(2_000);

    assertThat(cluster.at(1).lines())
        .containsExactly("n100 is sick: a clock that is off", "n102 is sick: no UDP");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5, 10, 30})
  void if_all_nodes_lose_packets_none_is_blamed(int percent) {
    for (int seed = 0; seed < SEEDS; seed++) {
      cluster = new JudgedCluster(3 + seed % 3 * 2, 0, seed);
      cluster.network = cluster.losing(percent);
      cluster.run(20_000);

      assertThat(cluster.everSick).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void if_all_nodes_are_slow_the_slowest_is_not_blamed() {
    cluster.network = (from, to, _, _) -> from == 2 || to == 2 ? 120 : 70;
    cluster.run(20_000);

    assertThat(cluster.everSick).isEmpty();
  }

  @Test
  void one_pause_one_split_a_cold_start_and_orderly_restarts_blame_nobody() {
    cluster.pause(0, 6_000);
    cluster.run(2_000);
    cluster.cut(1, 20_000);
    cluster.heal(1);
    for (int i = 0; i < 4; i++) {
      cluster.run(2_000);
      cluster.gossip(2, MemberState.LEFT);
      cluster.cut(2, 2_000);
      cluster.heal(2);
    }
    cluster.startsWith(2, JudgedCluster.READY.withArbiterReady(false));
    cluster.afflict(2, SLOW);
    cluster.run(20_000);

    assertThat(cluster.everSick).isEmpty();
  }

  @Test
  void a_node_without_hazelcast_is_judged_soon_after_its_links_work() {
    var _ = startWithoutHazelcast(2);

    cluster.afflict(2, SLOW);
    cluster.run(5_000);

    assertAside(2, Symptom.SLOW_REPLIES);
  }

  @Test
  void a_node_may_be_slow_while_it_starts_hazelcast_for_the_first_workers() {
    NodeMetadata before = startWithoutHazelcast(2);

    cluster.announces(2, before.withArbiter(InetSocketAddress.createUnresolved("localhost", 1)));
    cluster.afflict(2, SLOW);
    cluster.run(20_000);

    assertThat(cluster.everSick).isEmpty();
  }

  private NodeMetadata startWithoutHazelcast(int node) {
    var metadata = JudgedCluster.READY.withoutArbiter();
    cluster.storeOutcome = HealthInput.Outcome.SKIPPED;
    cluster.startsWith(node, metadata);
    cluster.run(4_000);
    return metadata;
  }

  @Test
  void a_node_has_thirty_seconds_to_open_its_links() {
    cluster.afflict(2, (_, _, _, _) -> NEVER);
    cluster.run(10);
    cluster.startsWith(2, JudgedCluster.READY);
    cluster.run(29_000);
    assertThat(cluster.everSick).isEmpty();

    cluster.run(6_000);
    assertAside(2, Symptom.SLOW_REPLIES);
  }

  @Test
  void a_node_returns_by_itself_and_waits_longer_each_time() {
    var waits = new ArrayList<Long>();
    for (int i = 0; i < 3; i++) {
      cluster.afflict(2, SLOW);
      cluster.run(5_000);
      cluster.heal(2);
      waits.add(timeToReturn());
    }

    assertThat(waits.get(0)).isBetween(10_000L, 16_000L);
    assertThat(waits.get(1)).isBetween(20_000L, 26_000L);
    assertThat(waits.get(2)).isBetween(40_000L, 46_000L);
  }

  @Test
  void a_voter_returns_at_once_when_the_majority_needs_it() {
    cluster = new JudgedCluster(6, 3, 1);
    cluster.afflict(2, SLOW);
    cluster.run(5_000);
    assertAside(2, Symptom.SLOW_REPLIES);
    cluster.cut(1, 3_000);

    assertThat(cluster.at(0).aside()).isEmpty();
    assertThat(cluster.at(2).aside()).isEmpty();
  }

  @Test
  void a_verdict_that_nobody_repeats_expires() {
    cluster.afflict(2, SLOW);
    cluster.run(5_000);
    cluster.cut(2, 32_000);

    assertThat(cluster.at(2).aside()).isEmpty();
  }

  @Test
  void beside_a_node_that_objects_a_sick_node_is_only_reported() {
    cluster = new JudgedCluster(5, 3, 1);
    cluster.restart(4, false);
    cluster.network = (a, b, _, _) -> a == 2 || b == 2 ? 150 : 1;
    cluster.run(10_000);

    assertThat(cluster.at(3).lines()).containsExactly("n102 is sick: slow replies");
  }

  @Test
  void at_rest_a_node_only_replies_to_five_judges() {
    cluster = new JudgedCluster(30, 0, 1);
    int before = cluster.sent[20];
    cluster.run(4_000);

    assertThat(cluster.sent[20] - before).isBetween(45, 50);
  }

  @Test
  void a_doubted_judge_sends_no_more_probes_than_at_rest() {
    var probes = new ArrayList<Integer>();
    cluster.afflict(
        2,
        (from, to, path, _) -> {
          if (from == 2 && path == ProbePath.CONTROL) {
            probes.add(to);
          }
          return 1;
        });
    var doubt =
        new HealthMessage.Opinion(Map.of(), Set.of(name(2)), Set.of(), true, Set.of(), Set.of());
    var ping = new HealthMessage.Ping(ProbePath.DATA, 1, "", doubt);
    for (int millis = 0; millis < 2_000; millis++) {
      cluster.input(2, millis, new HealthInput.Received(name(0), ping, 0));
    }
    cluster.run(2_000);

    assertThat(probes).as("five probes and five replies for each peer").hasSizeBetween(16, 20);
  }

  @ParameterizedTest
  @CsvSource({"3, 3, 2, 0", "3, 0, 0, 1", "5, 3, 0, 2", "30, 3, 2, 1"})
  void a_node_that_is_well_again_makes_room_for_a_sick_one(
      int nodes, int voters, int well, int sick) {
    cluster = new JudgedCluster(nodes, voters, 1);
    relapse(well, 3);
    cluster.afflict(sick, SLOW);
    cluster.run(8_000);

    assertThat(cluster.all()).allMatch(it -> cluster.at(it).aside().equals(Set.of(name(sick))));
    cluster.heal(sick);
    assertThat(timeToReturn()).isLessThan(20_000);
  }

  @Test
  void a_restarted_node_returns_before_its_start_times_out_but_keeps_its_record() {
    relapse(2, 3);
    crashAndRestart(2);
    assertThat(timeToReturn()).isBetween(10_000L, 26_000L);

    relapse(2, 0);
    cluster.heal(2);
    assertThat(timeToReturn()).isGreaterThan(90_000);
  }

  @Test
  void a_crash_soon_after_a_split_does_not_hold_up_the_restart() {
    cluster.cut(2, 4_000);
    cluster.heal(2);
    cluster.run(5_000);
    crashAndRestart(2);

    assertThat(timeToReturn()).isLessThanOrEqualTo(1_500);
  }

  @ParameterizedTest
  @CsvSource({"3, 3, 2", "3, 0, 0", "30, 3, 20"})
  void a_node_that_has_always_been_far_away_is_not_sick(int nodes, int voters, int far) {
    cluster = new JudgedCluster(nodes, voters, 1);
    cluster.afflict(far, (_, _, _, _) -> 110);
    cluster.run(10);
    cluster.restart(far, true);
    cluster.run(40_000);
    assertThat(cluster.everSick).isEmpty();

    cluster.afflict(far, SLOW);
    cluster.restart(far, true);
    cluster.run(10_000);
    assertAside(far, Symptom.SLOW_REPLIES);
  }

  @ParameterizedTest
  @CsvSource({
    "400000, 2000, 250, false",
    "400000, 2000, 600, true",
    "400000, 300000, 250, true",
    "50000, 2000, 250, true"
  })
  void only_a_node_with_far_more_traffic_than_the_others_may_reply_later(
      long itsRate, long otherRate, long delay, boolean isSick) {
    cluster.afflict(2, (_, _, _, _) -> delay);
    for (int half = 1; half <= 30; half++) {
      for (int judge = 0; judge < 2; judge++) {
        cluster.input(judge, 0, new HealthInput.Moved(name(2), half * itsRate / 2));
        cluster.input(judge, 0, new HealthInput.Moved(name(1 - judge), half * otherRate / 2));
      }
      cluster.run(500);
    }
    assertThat(cluster.everSick.contains(name(2))).isEqualTo(isSick);

    cluster.run(8_000);
    assertAside(2, Symptom.SLOW_REPLIES);
  }

  @Test
  void a_node_that_is_aside_counts_as_dead_unless_it_keeps_returning() {
    for (int outage = 1; outage <= 3; outage++) {
      cluster.heal(2);
      cluster.run(3_000);
      cluster.cut(2, 3_000);
      assertThat(cluster.at(0).dead().contains(name(2))).isEqualTo(outage == 2);
    }
    cluster.run(10_000);

    assertThat(cluster.at(0).dead()).containsExactly(name(2));
  }

  @Test
  void the_founder_is_not_judged_while_its_judges_still_join_it() {
    var ready = JudgedCluster.READY;
    cluster.storeOutcome = HealthInput.Outcome.SKIPPED;
    cluster.run(1_000);
    cluster.startsWith(0, ready.withArbiterReady(false));
    cluster.gossip(0, MemberState.ALIVE);
    cluster.afflict(0, SLOW);
    cluster.run(15_000);
    assertThat(cluster.everSick).isEmpty();

    cluster.storeOutcome = HealthInput.Outcome.REPLIED;
    cluster.run(8_000);
    assertAside(0, Symptom.SLOW_REPLIES);
  }

  @Test
  void a_judge_that_finds_several_nodes_slow_gets_none_of_them_set_aside() {
    cluster = new JudgedCluster(7, 3, 1);
    cluster.afflict(0, (from, to, _, _) -> Math.max(from, to) >= 5 ? 300 : 1);
    cluster.run(10_000);

    assertThat(cluster.everSick).doesNotContain(name(5), name(6));
  }

  @Test
  void a_node_whose_links_recover_one_by_one_gets_no_further_symptom() {
    relapse(2, 0);
    cluster.afflict(2, (from, to, _, _) -> from == 0 || to == 0 ? 150 : 1);
    cluster.run(10_000);

    assertThat(cluster.at(0).lines()).containsExactly("n102 is sick and set aside: slow replies");
  }

  /** Leaves the node sick and aside, after so many earlier verdicts. */
  private void relapse(int node, int earlier) {
    for (int i = 0; i <= earlier; i++) {
      cluster.heal(node);
      var _ = timeToReturn();
      cluster.afflict(node, SLOW);
      cluster.run(5_000);
    }
  }

  private void crashAndRestart(int node) {
    cluster.cut(node, 4_000);
    cluster.network = JudgedCluster.WELL;
    cluster.restart(node, true);
  }

  private long timeToReturn() {
    long start = cluster.now;
    while (cluster.all().anyMatch(it -> !cluster.at(it).sick().isEmpty())
        && cluster.now - start < 100_000) {
      cluster.run(500);
    }
    return cluster.now - start;
  }

  private void assertAside(int sick, Symptom symptom) {
    for (int node : cluster.all().filter(it -> it != sick).toArray()) {
      assertThat(cluster.at(node).aside()).as("at %d ms", cluster.now).containsExactly(name(sick));
      assertThat(cluster.at(node).sick().get(name(sick))).contains(symptom);
    }
    assertThat(cluster.everSick).containsExactly(name(sick));
  }
}
