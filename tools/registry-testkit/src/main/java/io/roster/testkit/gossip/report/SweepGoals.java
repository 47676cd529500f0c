package io.roster.testkit.gossip.report;

import io.roster.testkit.gossip.Lifeguard;
import io.roster.testkit.gossip.Scenario;
import io.roster.testkit.gossip.TrialResult;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The targets for the {@code lan} preset with 1 % datagram loss. */
public final class SweepGoals {

  private static final int ANY = Integer.MAX_VALUE;

  /** The sweeps that use only the unmodified preset and the default network. */
  private static final Set<Sweep> LAN =
      EnumSet.of(Sweep.NODES, Sweep.SPLITS, Sweep.RESTART, Sweep.CUTS);

  private final List<CellResult> rows;

  private SweepGoals(List<CellResult> rows) {
    this.rows = rows;
  }

  public static List<SweepGoal> of(List<CellResult> rows) {
    return new SweepGoals(rows).all();
  }

  private List<SweepGoal> all() {
    var crash = of(Sweep.NODES, Scenario.CRASH);
    var kill = of(Sweep.NODES, Scenario.KILL);
    var cut = of(Sweep.SPLITS, Scenario.CUT);
    var quiet = of(Sweep.NODES, Scenario.QUIET);
    var plain = ablation(Lifeguard.SWIM);
    var whole = ablation(Lifeguard.ROSTER);
    return List.of(
        slowest("crash seen by all, N ≤ 10", 2.5, TrialResult::all, sized(crash, 2, 10)),
        slowest("crash seen by all, 32 ≤ N ≤ 1,000", 4, TrialResult::all, sized(crash, 11, 1_000)),
        slowest(
            "killed process seen by all, N ≤ 1,000", 1, TrialResult::all, sized(kill, 2, 1_000)),
        slowest(
            "killed process seen by all, N > 1,000", 1, TrialResult::all, sized(kill, 1_001, ANY)),
        slowest(
            "split seen by all of the larger side, N ≤ 10",
            2.5,
            TrialResult::largerMillis,
            sized(cut, 2, 10)),
        slowest(
            "split seen by all of the larger side, N = 100 and 1,000",
            2.5,
            TrialResult::largerMillis,
            sized(cut, 11, ANY)),
        slowest("split seen by all of the smaller side", 4, TrialResult::smallerMillis, cut),
        slowest(
            "split of any length healed, N ≤ 10", 3, TrialResult::healMillis, sized(cut, 2, 10)),
        slowest(
            "split of any length healed, N = 100 and 1,000",
            10,
            TrialResult::healMillis,
            sized(cut, 11, ANY)),
        worst(
            "load of an idle node, N = 1,000",
            "B/s",
            5_000,
            row -> row.bytes().orElse(0),
            sized(quiet, 1_000, 1_000)),
        growth("load of an idle node, highest / lowest over all N", 1.1, quiet),
        factor("false positives, SWIM / Roster, 4 slow nodes of 100", 50, plain, whole),
        none(
            "false positives at healthy members, 4 slow nodes of 100",
            CellResult::falseAtHealthy,
            whole),
        none(
            "false positives at healthy members, all other runs of 100 nodes",
            CellResult::falseAtHealthy,
            select(row -> row.nodes() == 100 && isLan(row))),
        none(
            "false positives in one-way and partial cuts",
            CellResult::falsePositives,
            select(row -> row.cell().isOf(Sweep.CUTS))),
        none("invariant violations and unfinished runs", row -> row.failures().size(), rows));
  }

  private static boolean isLan(CellResult row) {
    return row.cell().sweep().filter(LAN::contains).isPresent();
  }

  /** The worst 99th percentile, in seconds. */
  private static SweepGoal slowest(
      String name, double bound, Function<TrialResult, List<Long>> values, List<CellResult> rows) {
    var worst = rows.stream().flatMapToDouble(row -> row.seconds(0.99, values).stream()).max();
    return new SweepGoal(name, bound, true, worst, "s", runs(rows), isComplete(rows));
  }

  private static SweepGoal worst(
      String name,
      String unit,
      double bound,
      ToDoubleFunction<CellResult> value,
      List<CellResult> rows) {
    var worst =
        rows.stream()
            .filter(row -> row.hasRuns() || !row.failures().isEmpty())
            .mapToDouble(value)
            .max();
    return new SweepGoal(name, bound, true, worst, unit, runs(rows), isComplete(rows));
  }

  private static SweepGoal none(
      String name, ToDoubleFunction<CellResult> count, List<CellResult> rows) {
    return worst(name, "", 0, count, rows);
  }

  private static SweepGoal growth(String name, double bound, List<CellResult> rows) {
    var loads = rows.stream().flatMapToDouble(row -> row.bytes().stream()).summaryStatistics();
    var most =
        loads.getCount() == 0
            ? OptionalDouble.empty()
            : OptionalDouble.of(loads.getMax() / loads.getMin());
    return new SweepGoal(name, bound, true, most, "×", runs(rows), isComplete(rows));
  }

  /** Zero false positives count as one, so that the ratio is finite. */
  private static SweepGoal factor(
      String name, double bound, List<CellResult> plain, List<CellResult> whole) {
    var factor = OptionalDouble.empty();
    if (runs(plain) > 0 && runs(whole) > 0) {
      double before = (double) falsePositives(plain) / runs(plain);
      double after = (double) Math.max(1, falsePositives(whole)) / runs(whole);
      factor = OptionalDouble.of(before / after);
    }
    return new SweepGoal(
        name, bound, false, factor, "×", runs(whole), isComplete(plain) && isComplete(whole));
  }

  private static long falsePositives(List<CellResult> rows) {
    return rows.stream().mapToLong(row -> row.falsePositives()).sum();
  }

  private List<CellResult> of(Sweep sweep, Scenario scenario) {
    return select(row -> row.cell().isOf(sweep) && row.options().scenario() == scenario);
  }

  private List<CellResult> ablation(Lifeguard components) {
    return select(row -> row.cell().variant().equals(SweepPlan.variant("lan", components)));
  }

  private List<CellResult> select(Predicate<CellResult> which) {
    return rows.stream().filter(which).toList();
  }

  private static List<CellResult> sized(List<CellResult> rows, int nodesMin, int nodesMax) {
    return rows.stream().filter(row -> row.nodes() >= nodesMin && row.nodes() <= nodesMax).toList();
  }

  private static boolean isComplete(List<CellResult> rows) {
    return !rows.isEmpty() && rows.stream().allMatch(CellResult::hasRuns);
  }

  private static long runs(List<CellResult> rows) {
    return rows.stream().mapToLong(row -> row.runs().size()).sum();
  }
}
