package io.roster.testkit.gossip.report;

import static io.roster.testkit.gossip.report.Rows.row;
import static io.roster.testkit.gossip.report.Rows.seen;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.roster.testkit.gossip.Scenario;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class SweepGoalTest {

  private static final CellResult FAST = row(Sweep.NODES, Scenario.CRASH, 3, 1_500, 1_600);
  private static final CellResult LATE = row(Sweep.NODES, Scenario.CRASH, 3, 9_000);
  private static final CellResult SKIPPED = row(Sweep.NODES, Scenario.CRASH, 10);

  @Test
  void a_goal_is_met_when_every_cell_was_run_and_met_it() {
    assertThat(verdict(FAST, row(Sweep.NODES, Scenario.CRASH, 10, 1_700))).isEqualTo("met");
  }

  @Test
  void a_goal_with_a_skipped_cell_is_partly_run() {
    assertThat(verdict(FAST, SKIPPED)).isEqualTo("partly run");
    assertThat(SweepGoals.of(List.of(FAST, SKIPPED)))
        .noneMatch(SweepGoal::isMet)
        .noneMatch(SweepGoal::isMissed);
  }

  @Test
  void one_bad_cell_misses_the_goal_even_if_others_were_skipped() {
    assertThat(verdict(LATE, SKIPPED)).isEqualTo("MISSED");
  }

  @Test
  void a_goal_without_runs_is_not_run() {
    assertThat(verdict(SKIPPED)).isEqualTo("not run");
  }

  @Test
  void skipped_cells_do_not_count_as_free_of_violations() {
    var last = SweepGoal.table(SweepGoals.of(List.of(FAST, SKIPPED))).rows().getLast();

    assertThat(last.getFirst()).startsWith("invariant violations");
    assertThat(last.getLast()).isEqualTo("partly run");
  }

  static Stream<Arguments> misses() {
    return Stream.of(
        arguments(row(Sweep.NODES, Scenario.CRASH, 1_000, 4_100), "crash seen by all, 32 ≤ N"),
        arguments(row(Sweep.NODES, Scenario.KILL, 32, 1_100), "killed process seen by all, N ≤"),
        arguments(row(Sweep.NODES, Scenario.KILL, 3_000, 1_100), "killed process seen by all, N >"),
        arguments(row(Sweep.SPLITS, Scenario.CUT, 10, 2_600), "split seen by all of the larger"),
        arguments(row(Sweep.SPLITS, Scenario.CUT, 100, 2_600), "split seen by all of the larger"),
        arguments(seen(Sweep.NODES, Scenario.QUIET, 1_000, 0, 5_001), "load of an idle node, N ="),
        arguments(seen(Sweep.RESTART, Scenario.RESTART, 100, 1, 0), "false positives at healthy"),
        arguments(seen(Sweep.CUTS, Scenario.PARTIAL, 5, 1, 0), "false positives in one-way"));
  }

  @ParameterizedTest
  @MethodSource("misses")
  void a_bad_value_misses_only_its_own_goal(CellResult row, String goal) {
    assertThat(missed(row)).singleElement().asString().startsWith(goal);
  }

  @Test
  void a_slow_split_misses_all_split_goals_of_its_size() {
    assertThat(missed(row(Sweep.SPLITS, Scenario.CUT, 1_000, 10_001)))
        .hasSize(3)
        .allMatch(name -> name.startsWith("split"));
  }

  @Test
  void a_load_that_grows_with_the_cluster_is_missed() {
    var small = seen(Sweep.NODES, Scenario.QUIET, 3, 0, 2_000);
    var large = seen(Sweep.NODES, Scenario.QUIET, 300, 0, 2_300);

    assertThat(missed(small, large)).singleElement().asString().contains("highest / lowest");
  }

  private static List<String> missed(CellResult... rows) {
    return SweepGoals.of(List.of(rows)).stream()
        .filter(SweepGoal::isMissed)
        .map(SweepGoal::name)
        .toList();
  }

  private static String verdict(CellResult... rows) {
    return SweepGoal.table(SweepGoals.of(List.of(rows))).rows().getFirst().getLast();
  }
}
