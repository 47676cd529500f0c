package io.roster.testkit.drill.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.testkit.drill.gossip.GossipChecker.RoundResult;
import io.roster.testkit.drill.gossip.Sighting.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The fault lasts from second 10 to second 20. */
class GossipCheckerTest {

  private static final long BEGIN = Duration.ofSeconds(10).toNanos();
  private static final long END = Duration.ofSeconds(20).toNanos();

  private final List<Sighting> sightings = new ArrayList<>();

  private static GossipDrillOptions options(GossipFault fault, int nodes) {
    return new GossipDrillOptions(nodes, fault, Duration.ofSeconds(10), 1, Duration.ofSeconds(5));
  }

  private void saw(int observer, int subject, Kind kind, long atMillis) {
    sightings.add(new Sighting(observer, subject, kind, Duration.ofMillis(atMillis).toNanos()));
  }

  private RoundResult check(GossipFault fault, int nodes) {
    var before = sightings.stream().filter(one -> one.atNanos() < BEGIN).toList();
    sightings.removeAll(before);
    sightings.sort(Comparator.comparingLong(Sighting::atNanos));
    return GossipChecker.check(
        options(fault, nodes), new Round(0, BEGIN, END, before, sightings, true));
  }

  /*
   * Nodes 1 and 2 report node 3 as down and then as up.
   */
  private void allSeeTheThird() {
    for (int observer : List.of(1, 2)) {
      saw(observer, 3, Kind.SUSPECTED, 10_300);
      saw(observer, 3, Kind.DOWN, 10_700 + observer);
      saw(observer, 3, Kind.UP, 20_400 + observer);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"KILL", "STOP", "ONEWAY"})
  void passes_if_all_nodes_detect_failure_and_recovery(GossipFault fault) {
    allSeeTheThird();

    var result = check(fault, 3);

    assertThat(result.complaints()).isEmpty();
    assertThat(result.firstMs()).hasValue(701);
    assertThat(result.allMs()).hasValue(702);
    assertThat(result.backMs()).hasValue(402);
    assertThat(result.seen())
        .containsExactly(
            new GossipChecker.Detection(1, OptionalLong.of(701), OptionalLong.of(401)),
            new GossipChecker.Detection(2, OptionalLong.of(702), OptionalLong.of(402)));
  }

  @Test
  void fails_if_a_node_detects_nothing() {
    saw(1, 3, Kind.DOWN, 10_500);
    saw(1, 3, Kind.UP, 20_500);

    var result = check(GossipFault.KILL, 3);

    assertThat(result.complaints())
        .containsExactly("n2 reported n3 down 0 times and up 0 times, expected once each");
    assertThat(result.allMs()).isEmpty();
  }

  @Test
  void fails_if_a_node_is_reported_down_twice() {
    allSeeTheThird();
    saw(2, 3, Kind.DOWN, 21_000);
    saw(2, 3, Kind.UP, 22_000);

    assertThat(check(GossipFault.STOP, 3).complaints())
        .containsExactly("n2 reported n3 down 2 times and up 2 times, expected once each");
  }

  @Test
  void the_time_limit_depends_on_the_fault() {
    for (int observer : List.of(1, 2)) {
      saw(observer, 3, Kind.DOWN, 12_400);
      saw(observer, 3, Kind.UP, 23_100);
    }

    assertThat(check(GossipFault.STOP, 3).complaints())
        .containsExactly(
            "n1 detected the recovery after 3100 ms, expected within 3000 ms",
            "n2 detected the recovery after 3100 ms, expected within 3000 ms");
    assertThat(check(GossipFault.KILL, 3).complaints())
        .contains("n1 detected the fault after 2400 ms, expected within 1000 ms");
  }

  @Test
  void both_sides_detect_a_cut_and_the_minority_has_more_time() {
    for (int large : List.of(1, 2)) {
      saw(large, 3, Kind.DOWN, 12_000);
      saw(large, 3, Kind.UP, 21_000);
      saw(3, large, Kind.DOWN, 13_900);
      saw(3, large, Kind.UP, 21_000);
    }

    var result = check(GossipFault.CUT, 3);

    assertThat(result.complaints()).isEmpty();
    assertThat(result.seen()).hasSize(3);
    assertThat(result.allMs()).hasValue(3_900);
  }

  @Test
  void the_death_of_a_reachable_node_is_false() {
    allSeeTheThird();
    saw(1, 2, Kind.DOWN, 12_000);
    saw(1, 2, Kind.UP, 12_100);

    var result = check(GossipFault.KILL, 3);

    assertThat(result.falseDeaths()).isEqualTo(1);
    assertThat(result.complaints()).containsExactly("1 false deaths of reachable nodes");
  }

  @Test
  void a_death_between_rounds_is_false() {
    allSeeTheThird();
    saw(3, 1, Kind.DOWN, 9_000);
    saw(3, 1, Kind.UP, 9_500);

    var result = check(GossipFault.KILL, 3);

    assertThat(result.falseDeaths()).isEqualTo(1);
    assertThat(result.complaints()).containsExactly("1 false deaths before the fault");
  }

  @Test
  void a_resumed_node_must_not_declare_others_dead() {
    allSeeTheThird();
    saw(3, 1, Kind.DOWN, 20_100);
    saw(3, 1, Kind.UP, 20_200);

    assertThat(check(GossipFault.STOP, 3).falseDeaths()).isEqualTo(1);
    assertThat(check(GossipFault.ONEWAY, 3).falseDeaths()).isZero();
  }

  @Test
  void a_partial_cut_must_cause_no_death() {
    saw(3, 1, Kind.SUSPECTED, 12_000);
    saw(3, 1, Kind.REFUTED, 12_100);

    var suspected = check(GossipFault.PARTIAL, 3);
    assertThat(suspected.complaints()).isEmpty();
    assertThat(suspected.accusations()).isEqualTo(1);

    saw(3, 1, Kind.DOWN, 13_000);
    assertThat(check(GossipFault.PARTIAL, 3).falseDeaths()).isEqualTo(1);
  }

  @Test
  void busy_cores_must_cause_no_suspicion() {
    assertThat(check(GossipFault.BUSY, 3).complaints()).isEmpty();

    saw(3, 1, Kind.SUSPECTED, 12_000);

    assertThat(check(GossipFault.BUSY, 3).complaints())
        .containsExactly("1 suspicions of reachable nodes");
  }

  @Test
  void a_stall_explains_only_suspicions_of_that_node_at_that_time() {
    saw(1, 1, Kind.STALLED, 11_700);
    saw(3, 1, Kind.SUSPECTED, 11_000);
    saw(3, 1, Kind.SUSPECTED, 12_000);
    saw(1, 2, Kind.SUSPECTED, 12_000);
    saw(3, 1, Kind.SUSPECTED, 15_000);

    assertThat(check(GossipFault.BUSY, 3).complaints())
        .containsExactly(
            "1 suspicions of stalled nodes; a reply was expected within 100 ms",
            "3 suspicions of reachable nodes");
  }

  @Test
  void fails_if_the_cluster_does_not_recover() {
    var result =
        GossipChecker.check(
            options(GossipFault.PARTIAL, 3), new Round(0, BEGIN, END, List.of(), List.of(), false));

    assertThat(result.complaints())
        .containsExactly("at the end not every node sees all others alive");
  }

  @Test
  void the_verdict_has_the_slowest_and_the_median_round() {
    var rounds = new ArrayList<RoundResult>();
    for (long ms : List.of(300L, 900L, 500L)) {
      var seen =
          List.of(new GossipChecker.Detection(1, OptionalLong.of(ms), OptionalLong.of(ms + 1)));
      rounds.add(new RoundResult(seen, OptionalLong.of(ms - 100), 0, 2, List.of()));
    }

    var verdict = new GossipVerdict(options(GossipFault.KILL, 8), 1, rounds);

    assertThat(verdict.toJson())
        .isEqualTo(
            "{\"verdict\":\"pass\",\"fault\":\"kill\",\"nodes\":8,\"rounds\":3,\"holdMs\":10000,"
                + "\"detectFirstMs\":800,\"detectAllMedianMs\":500,\"detectAllMs\":900,"
                + "\"backMedianMs\":501,\"backMs\":901,\"falseDeaths\":0,\"accusations\":6,\"startDeaths\":1,"
                + "\"complaints\":0}");
  }

  @Test
  void the_victim_rotates_between_rounds() {
    var options =
        new GossipDrillOptions(
            8, GossipFault.CUT, Duration.ofSeconds(5), 20, Duration.ofSeconds(5));

    assertThat(options.smallerSide(0)).containsExactly(1, 2, 8);
    assertThat(options.smallerSide(1)).containsExactly(1, 7, 8);
    assertThat(options.largerSide(0)).containsExactly(3, 4, 5, 6, 7);
    assertThat(options.victim(8)).isEqualTo(8);
  }

  @Test
  void invalid_options_are_rejected() {
    assertThatThrownBy(() -> options(GossipFault.KILL, 2))
        .hasMessageContaining("expected 3 to 64 nodes");
    assertThatThrownBy(
            () ->
                new GossipDrillOptions(
                    8, GossipFault.STOP, Duration.ofSeconds(1), 1, Duration.ofSeconds(5)))
        .hasMessageContaining("expected a fault of 5 s or more, got: 1000 ms");
    assertThatThrownBy(
            () ->
                new GossipDrillOptions(
                    8, GossipFault.STOP, Duration.ofSeconds(5), 0, Duration.ofSeconds(5)))
        .hasMessageContaining("expected 1 to 100 rounds, got: 0");
  }
}
