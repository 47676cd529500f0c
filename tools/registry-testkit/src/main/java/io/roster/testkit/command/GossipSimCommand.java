package io.roster.testkit.command;

import io.roster.core.time.Ticker;
import io.roster.net.membership.GossipOptions;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.gossip.Lifeguard;
import io.roster.testkit.gossip.Scenario;
import io.roster.testkit.gossip.TrialOptions;
import io.roster.testkit.gossip.report.Cell;
import io.roster.testkit.gossip.report.CellResult;
import io.roster.testkit.gossip.report.GossipJson;
import io.roster.testkit.gossip.report.GossipReport;
import io.roster.testkit.gossip.report.Sweep;
import io.roster.testkit.gossip.report.SweepGoal;
import io.roster.testkit.gossip.report.SweepGoals;
import io.roster.testkit.gossip.report.SweepPlan;
import io.roster.testkit.gossip.report.SweepRun;
import io.roster.testkit.sim.LinkQuality;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code roster sim gossip}. */
@Command(
    name = "gossip",
    description =
        "Simulates gossip with the production code, and prints detection times, false"
            + " positives and network load. The same seed gives the same run.",
    footer = {
      "",
      "Times are simulated milliseconds, as percentiles over the seeds.",
      "first, all: from the fault until the first node or all nodes detect it.",
      "larger, smaller: until all nodes on that side of a split detect it.",
      "heal: from the end of the fault until all views are equal.",
      "false: how often a running, reachable node was declared dead.",
      "at healthy: false deaths that a healthy node declared.",
      "slow deaths: how often a slow node was declared dead.",
      "Bytes and packets count both directions, during or shortly after the fault.",
      "JSON: rows has the table, and a sweep adds goalsMet and goalsMissed.",
      "For the largest cluster: detectFirstMs, detectAllP99Ms, healMs, bytesPerNodePerSecond.",
      "For all runs: falsePositives, falseAtHealthy, slowDeaths, violations."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class GossipSimCommand implements RosterCommand {

  /** The options that cannot be combined with {@code --sweep}. */
  private static final List<String> SCENARIO_OPTIONS =
      List.of(
          "--nodes",
          "--scenario",
          "--preset",
          "--loss",
          "--runs",
          "--hold",
          "--affected",
          "--without",
          "--no-bytes");

  @Spec private CommandSpec spec;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      split = ",",
      defaultValue = "10",
      description = "Number of nodes. A comma-separated list gives one row for each.")
  private List<Integer> nodes;

  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      defaultValue = "crash",
      description =
          "quiet, crash, kill, leave, cut, one-way, partial, slow, starved or restart. Default: crash.")
  private String scenario;

  @Option(
      names = "--preset",
      paramLabel = "NAME",
      defaultValue = "lan",
      description = "loopback, lan, wan or memberlist-lan. Default: lan.")
  private String preset;

  @Option(
      names = "--loss",
      paramLabel = "SHARE",
      defaultValue = "0.01",
      description = "Share of datagrams that are lost. Default: ${DEFAULT-VALUE}.")
  private double loss;

  @Option(
      names = "--seed",
      paramLabel = "S",
      defaultValue = "1",
      description = "The first seed. Default: ${DEFAULT-VALUE}.")
  private long seed;

  @Option(
      names = "--runs",
      paramLabel = "R",
      defaultValue = "20",
      description = "Number of consecutive seeds. Default: ${DEFAULT-VALUE}.")
  private int runs;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      defaultValue = "30s",
      converter = DurationConverter.class,
      description = "How long a split, slowness or quiet lasts. Default: ${DEFAULT-VALUE}.")
  private Duration hold;

  @Option(
      names = "--affected",
      paramLabel = "K",
      defaultValue = "0",
      description = "Nodes on the smaller side of a split, or slow. Default: 4 in 10, or 4 slow.")
  private int affected;

  @Option(
      names = "--without",
      paramLabel = "PART",
      split = ",",
      description =
          "Parts to switch off: repeats, look-around, neighbours, portions, settling, health,"
              + " confirmations, buddy, verifiers, deaths, pauses, echo; or all of them: lifeguard.")
  private List<String> without = List.of();

  @Option(
      names = "--no-bytes",
      description = "Skip byte counts and invariant checks, which is faster for many nodes.")
  private boolean noBytes;

  @Option(
      names = "--sweep",
      paramLabel = "NAME",
      split = ",",
      description =
          "Run sweeps instead of one scenario: nodes, presets, ablation, loss, splits, restart,"
              + " cuts or all. A sweep sets its own nodes, presets, times and number of seeds.")
  private List<String> sweeps = List.of();

  @Option(
      names = "--budget",
      paramLabel = "TIME",
      defaultValue = "20m",
      converter = DurationConverter.class,
      description = "Time limit. Runs that do not fit are skipped. Default: ${DEFAULT-VALUE}.")
  private Duration budget;

  @Option(
      names = "--threads",
      paramLabel = "T",
      description = "Number of parallel runs. Default: one for each core.")
  private int threads = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Write an HTML report with charts.")
  private @Nullable Path report;

  @Option(names = "--json", description = "Print a final line of JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    var cells = cells();
    ReportFile.check(report);
    var out = spec.commandLine().getOut();
    var err = spec.commandLine().getErr();
    var run = new SweepRun(cells, seed, Ticker.SYSTEM, line -> err.format("%s%n", line).flush());
    var outcome = run.run(budget, threads);
    out.print(CellResult.table(outcome.rows()).text());
    if (!sweeps.isEmpty()) {
      out.println();
      out.print(SweepGoal.table(SweepGoals.of(outcome.rows())).text());
    }
    outcome.skipped().forEach(line -> out.println("skipped by the budget: " + line));
    failures(outcome.rows()).forEach(out::println);
    if (report != null) {
      Files.writeString(report, GossipReport.html(commandLine(), outcome));
    }
    if (json) {
      out.println(GossipJson.line(label(), seed, outcome));
    }
    out.flush();
    return failures(outcome.rows()).isEmpty() ? OK : FAILED;
  }

  private List<Cell> cells() {
    atLeastOne("--runs", runs);
    atLeastOne("--threads", threads);
    try {
      if (!sweeps.isEmpty()) {
        rejectScenarioOptions();
        var asked = EnumSet.noneOf(Sweep.class);
        sweeps.forEach(name -> asked.addAll(Sweep.named(name)));
        return SweepPlan.of(asked);
      }
      return nodes.stream()
          .map(count -> new Cell(Optional.empty(), preset, trial(count), runs))
          .toList();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  private TrialOptions trial(int count) {
    var what = Scenario.named(scenario);
    int few = what == Scenario.SLOW ? 4 : Math.max(1, count * 2 / 5);
    var gossip = GossipOptions.preset(preset);
    for (String part : without) {
      gossip = without(gossip, part);
    }
    return new TrialOptions(
        count,
        what,
        gossip,
        LinkQuality.lan().losing(loss),
        hold,
        affected == 0 ? few : affected,
        !noBytes);
  }

  private void rejectScenarioOptions() {
    var given = spec.commandLine().getParseResult();
    var refused = SCENARIO_OPTIONS.stream().filter(given::hasMatchedOption).toList();
    if (!refused.isEmpty()) {
      throw CommandFailure.usage(
          "expected no scenario options with --sweep, got: " + String.join(", ", refused));
    }
  }

  private static void atLeastOne(String option, int value) {
    if (value < 1) {
      throw CommandFailure.usage("expected one or more for " + option + ", got: " + value);
    }
  }

  private String label() {
    return sweeps.isEmpty() ? scenario : "sweep " + String.join(",", sweeps);
  }

  private String commandLine() {
    var arguments = spec.commandLine().getParseResult().originalArgs();
    return "./roster " + String.join(" ", arguments);
  }

  private static List<String> failures(List<CellResult> rows) {
    return rows.stream().flatMap(row -> row.failures().stream()).toList();
  }

  static GossipOptions without(GossipOptions options, String part) {
    if (part.equals("lifeguard")) {
      return Lifeguard.SWIM.of(options);
    }
    var names = new ArrayList<String>();
    for (var extension : GossipOptions.Extension.values()) {
      names.add(extension.name().toLowerCase(Locale.ROOT).replace('_', '-'));
      if (names.getLast().equals(part)) {
        return options.without(extension);
      }
    }
    throw new IllegalArgumentException(
        "expected parts of " + String.join(", ", names) + " or lifeguard, got: " + part);
  }
}
