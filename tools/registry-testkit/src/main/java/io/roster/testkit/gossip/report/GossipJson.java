package io.roster.testkit.gossip.report;

import io.roster.testkit.gossip.Scenario;
import io.roster.testkit.gossip.TrialResult;
import io.roster.testkit.report.JsonLine;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The {@code --json} output of a simulation. */
public final class GossipJson {

  private GossipJson() {}

  /**
   * Times and loads are those of the largest cluster that ran. False positives cover all runs
   * except the ablation, which disables parts of the protocol.
   */
  public static String line(String scenario, long seed, SweepRun.Outcome outcome) {
    var rows = outcome.rows();
    var detected = largest(rows, Sweep.NODES, Scenario.CRASH);
    var nodes = rows.stream().filter(CellResult::hasRuns).mapToLong(CellResult::nodes).max();
    var json =
        new JsonLine()
            .put("nodes", nodes.orElse(0))
            .put("scenario", scenario)
            .put("seed", seed)
            .put("seeds", sum(rows, row -> row.runs().size()))
            .put("detectFirstMs", detected.map(row -> row.quantile(0.5, TrialResult::first)))
            .put("detectAllP99Ms", detected.map(row -> row.p99(TrialResult::all)))
            .put("falsePositives", sum(withoutAblation(rows), CellResult::falsePositives))
            .put("falseAtHealthy", sum(withoutAblation(rows), CellResult::falseAtHealthy))
            .put("slowDeaths", sum(withoutAblation(rows), CellResult::slowDeaths))
            .put(
                "bytesPerNodePerSecond",
                largest(rows, Sweep.NODES, Scenario.QUIET).map(CellResult::bytes))
            .put("healMs", healMillis(rows))
            .put("violations", sum(rows, row -> row.failures().size()))
            .put("leftOut", (long) outcome.skipped().size());
    if (rows.stream().anyMatch(row -> row.cell().sweep().isPresent())) {
      var goals = SweepGoals.of(rows);
      json.put("goalsMet", goals.stream().filter(SweepGoal::isMet).count())
          .put("goalsMissed", goals.stream().filter(SweepGoal::isMissed).count());
    }
    return json.put("rows", rows.stream().map(CellResult::json).toList()).toString();
  }

  private static Optional<CellResult> largest(
      List<CellResult> rows, Sweep sweep, Scenario scenario) {
    return select(rows, sweep, scenario).max(Comparator.comparingInt(CellResult::nodes));
  }

  private static Stream<CellResult> select(List<CellResult> rows, Sweep sweep, Scenario scenario) {
    return rows.stream()
        .filter(CellResult::hasRuns)
        .filter(
            row ->
                row.cell().sweep().isEmpty()
                    || (row.cell().isOf(sweep) && row.options().scenario() == scenario));
  }

  /** The slowest heal among the splits of the largest cluster. */
  private static OptionalLong healMillis(List<CellResult> rows) {
    int nodes = largest(rows, Sweep.SPLITS, Scenario.CUT).map(CellResult::nodes).orElse(0);
    return select(rows, Sweep.SPLITS, Scenario.CUT)
        .filter(row -> row.nodes() == nodes)
        .flatMapToLong(row -> row.quantile(0.99, TrialResult::healMillis).stream())
        .max();
  }

  private static List<CellResult> withoutAblation(List<CellResult> rows) {
    return rows.stream().filter(row -> !row.cell().isOf(Sweep.ABLATION)).toList();
  }

  private static long sum(List<CellResult> rows, ToLongFunction<CellResult> value) {
    return rows.stream().mapToLong(value).sum();
  }
}
