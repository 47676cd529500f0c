package io.roster.testkit.drill.quorum;

import static io.roster.testkit.contest.Observation.Ownership.FORCED;
import static io.roster.testkit.contest.Observation.Ownership.OPEN;
import static io.roster.testkit.contest.Observation.Ownership.QUORUM_LOST;
import static io.roster.testkit.contest.Observation.Ownership.RELEASED;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.contest.Observation;
import io.roster.testkit.contest.Observation.Outcome;
import io.roster.testkit.contest.Observation.Ownership;
import io.roster.testkit.contest.Prize;
import io.roster.testkit.contest.Prize.Kind;
import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.partition.PartitionOptions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Times are in milliseconds. The nodes 1 and 2 have the majority, and 3 is alone. */
class QuorumCheckerTest {

  private static final long MS = 1_000_000;
  private static final Prize NAME = new Prize(Kind.NAME, "x");
  private static final Prize LOCK = new Prize(Kind.LOCK, "x");
  private static final QuorumDrillOptions OPTIONS = options("2,1", 3, 3);

  private final QuorumHistory history = new QuorumHistory();
  private int ids;

  @Test
  void owners_that_follow_each_other_pass() {
    own(3, NAME, 0, 100, QUORUM_LOST);
    own(1, NAME, 350, 400, RELEASED);
    own(2, NAME, 400, 500, OPEN);
    own(3, LOCK, 0, 450, FORCED);

    assertThat(check().complaints()).isEmpty();
    assertThat(check().toJson())
        .startsWith("{\"verdict\":\"pass\"")
        .contains("\"overlaps\":0,", "\"minorityLost\":2,", "\"marginMs\":250,");
  }

  @ParameterizedTest
  @EnumSource
  void two_owners_at_one_moment_fail(Kind kind) {
    own(3, new Prize(kind, "x"), 0, 101, QUORUM_LOST);
    own(1, new Prize(kind, "x"), 100, 200, OPEN);

    assertThat(check().toJson()).startsWith("{\"verdict\":\"fail\"").contains("\"overlaps\":1,");
    assertThat(check().complaints())
        .containsExactly("overlaps: 1, such as " + kind + " x on n3 and n1 for 1 ms");
  }

  @Test
  void a_long_ownership_overlaps_all_that_begin_during_it() {
    own(1, NAME, 30, 40, RELEASED);
    own(3, NAME, 0, 100, OPEN);
    own(2, NAME, 10, 20, RELEASED);
    own(2, NAME, 50, 50, RELEASED);

    assertThat(check().overlaps()).isEqualTo(3);
  }

  @Test
  void the_last_report_of_an_ownership_counts() {
    history.add(new Ownership(3, 0, 0, 99, NAME, 0, OPEN));
    own(1, NAME, 10, 20, RELEASED);
    history.add(new Ownership(3, 0, 15 * MS, 99, NAME, 0, QUORUM_LOST));

    assertThat(check().owners()).isEqualTo(2);
    assertThat(check().overlaps()).isOne();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the old owner's node was paused,  3, 1000, 5900, 0",
    "another node was paused,          1, 1000, 5900, 1",
    "the stall was short,              3, 4950, 5900, 1",
    "the pause began after the grant,  3, 5001, 7000, 1",
    "the owner went on after it,       3, 1000, 4900, 1",
  })
  void only_a_pause_of_the_old_owner_excuses_an_overlap(
      String what, int node, long from, long to, int overlaps) {
    own(3, NAME, 0, 6000, QUORUM_LOST);
    own(1, NAME, 5000, 9000, OPEN);
    history.add(new Observation.Stall(node, from * MS, to * MS));

    assertThat(check().overlaps()).isEqualTo(overlaps);
    assertThat(check().pausedOverlaps()).isEqualTo(1 - overlaps);
  }

  @Test
  void the_token_of_a_lock_must_grow() {
    history.add(new Ownership(3, 0, 1, 1, LOCK, 7, QUORUM_LOST));
    history.add(new Ownership(1, 2, 3, 1, LOCK, 7, RELEASED));

    assertThat(check().complaints())
        .containsExactly("tokens that did not grow: 1, such as lock x: 7 on n3, then 7 on n1");
  }

  @Test
  void an_owner_may_be_stopped_only_with_quorum_lost() {
    own(3, NAME, 0, 100, "NameConflict");

    assertThat(check().complaints()).singleElement().asString().endsWith("on n3: NameConflict");
  }

  @Test
  void a_side_without_the_majority_owns_nothing_and_refuses_everything_while_the_cut_is_held() {
    history.add(new Stage(Stage.Kind.HELD, 100 * MS, 100 * MS, 200 * MS, List.of()));
    request(3, 110, 120, Outcome.REFUSED);
    request(1, 110, 120, Outcome.GRANTED);
    request(3, 190, 210, Outcome.GRANTED);
    own(3, LOCK, 210, 220, RELEASED);
    assertThat(check().complaints()).isEmpty();

    request(3, 130, 140, Outcome.UNKNOWN);
    own(3, NAME, 150, 160, RELEASED);
    assertThat(check().complaints())
        .satisfiesExactly(
            it -> assertThat(it).startsWith("owners without a majority: 1"),
            it ->
                assertThat(it).startsWith("requests without a majority that were not refused: 2"));
  }

  @Test
  void a_missed_goal_fails() {
    history.add(new Stage(Stage.Kind.HEALED, 0, 9, 9, List.of("n3 granted no new name")));

    assertThat(check().complaints()).containsExactly("after the heal: n3 granted no new name");
    assertThat(check().healMs()).isEmpty();
  }

  @Test
  void after_a_cut_the_majority_must_take_over_and_the_minority_must_refuse_promptly() {
    request(1, 10, 20, Outcome.GRANTED);
    request(2, 0, 20, Outcome.GRANTED);
    request(3, 10, 5010, Outcome.REFUSED);
    for (var kind : Kind.values()) {
      Prize.kept(kind, 3, 1)
          .forEach(
              prize ->
                  own(
                      kind == Kind.NAME ? 3 : 1,
                      prize,
                      prize.name().startsWith("kept") ? 0 : 1,
                      1,
                      OPEN));
    }
    assertThat(StageGoals.missing(OPTIONS, history, Stage.Kind.CUT, 5 * MS))
        .containsExactly(
            "n2 granted no new name",
            "n2 granted no new lock",
            "4 of 4 names have no owner on the nodes [1, 2], such as kept-name-0",
            "n3 did not promptly refuse a name",
            "n3 did not promptly refuse a lock",
            "n3 has no majority and still has 4 owners, such as that of name kept-name-0");

    int id = 0;
    for (var name : Prize.kept(Kind.NAME, 3, 1)) {
      history.add(new Ownership(3, 0, MS, ++id, name, 0, QUORUM_LOST));
      own(2, name, 30, 30, OPEN);
    }
    request(2, 30, 40, Outcome.GRANTED);
    request(3, 30, 40, Outcome.REFUSED);
    assertThat(StageGoals.missing(OPTIONS, history, Stage.Kind.CUT, 5 * MS)).isEmpty();
    assertThat(StageGoals.missing(OPTIONS, history, Stage.Kind.HEALED, 5 * MS))
        .containsExactly("n3 granted no new name", "n3 granted no new lock");
  }

  @ParameterizedTest(name = "{0} with {2} voters")
  @CsvSource({"2|1,3,3,2", "2|3,5,5,3", "2|2,4,4,0", "2|2,4,3,2", "2|2|1,5,5,0", "2|3,5,3,2"})
  void the_majority_is_one_of_voters(String split, int nodes, int voters, int majority) {
    assertThat(options(split, nodes, voters).majority()).hasSize(majority);
  }

  private static QuorumDrillOptions options(String split, int nodes, int voters) {
    return new QuorumDrillOptions(
        new PartitionOptions(Split.parse(split, nodes), 1, Duration.ZERO, Duration.ZERO), voters);
  }

  private void own(int node, Prize prize, long from, long to, String ending) {
    history.add(new Ownership(node, from * MS, to * MS, ++ids, prize, from, ending));
  }

  /** Adds a request for a name and one for a lock. */
  private void request(int node, long from, long to, Outcome outcome) {
    history.add(new Observation.Request(node, from * MS, to * MS, Kind.NAME, outcome));
    history.add(new Observation.Request(node, from * MS, to * MS, Kind.LOCK, outcome));
  }

  private QuorumVerdict check() {
    return QuorumChecker.check(OPTIONS, history);
  }
}
