package io.roster.testkit.gossip.report;

import io.roster.testkit.gossip.Scenario;
import io.roster.testkit.gossip.TrialResult;
import io.roster.testkit.report.Chart;
import io.roster.testkit.report.Chart.Axis;
import io.roster.testkit.report.Chart.Scale;
import io.roster.testkit.report.Numbers;
import io.roster.testkit.report.Page;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Function;

/** Adds the charts of one sweep or scenario to a page. */
record GossipCharts(Page page, List<CellResult> rows) {
  private static final Axis NODES = Scale.LOG.axis("nodes");
  private static final Axis LOSS = Scale.VALUE.axis("datagram loss in %");
  private static final Axis SECONDS = Scale.VALUE.axis("seconds");
  private static final Axis BYTES = Scale.VALUE.axis("bytes per node and second");
  private static final Axis PER_RUN = Scale.VALUE.axis("false positives per run");
  private static final List<Integer> PERCENTILES = List.of(1, 10, 25, 50, 75, 90, 95, 99, 100);
  private static final String DETECTION =
      "Time until the first node or all nodes detect the fault.";
  private static final String LOAD = "Sent and received, without IP, UDP and TCP headers.";
  private static final String FALSE = "How often a healthy, reachable node was declared dead.";

  void addSweep(Sweep sweep) {
    page.section("Sweep: " + sweep.title());
    switch (sweep) {
      case NODES -> nodes();
      case PRESETS -> presets();
      case ABLATION -> ablation();
      case LOSS -> loss();
      case SPLITS -> splits();
      case RESTART -> recovery(new Chart(NODES, SECONDS));
      case CUTS -> falsePositives();
    }
  }

  void addScenario() {
    page.section("Scenario: " + rows.getFirst().options().scenario().title());
    detection(new Chart(NODES, SECONDS));
    recovery(new Chart(NODES, SECONDS));
    percentiles("Detection time by node", TrialResult::seenMicros, 1e-3);
    load(new Chart(NODES, BYTES));
  }

  private void nodes() {
    var crash = only(Scenario.CRASH);
    var times = new Chart(NODES, SECONDS).mark("goal: 10 nodes", 2.5).mark("goal: 1,000 nodes", 4);
    only(Scenario.KILL)
        .plot(times, "killed process, p99", row -> row.seconds(0.99, TrialResult::all));
    crash.detection(times);
    crash.percentiles("Detection time of a crash by run", TrialResult::all, 1);
    crash.percentiles("Detection time of a crash by node", TrialResult::seenMicros, 1e-3);
    only(Scenario.LEAVE)
        .percentiles("Dissemination of a leave by node", TrialResult::seenMicros, 1e-3);

    only(Scenario.QUIET).load(new Chart(NODES, BYTES).mark("goal: 1,000 nodes", 5_000));
    var packets = new Chart(NODES, Scale.VALUE.axis("datagrams per node and second"));
    only(Scenario.QUIET).plot(packets, "datagrams", CellResult::packets);
    page.chart("Packets", "Sent and received in an idle cluster.", packets);
    falsePositives();
  }

  private void presets() {
    page.paragraph(
        "wan has a network delay of 50 ms, the others 0.3 ms. memberlist-lan uses the settings"
            + " of HashiCorp's memberlist with Roster's code.");
    var times = new Chart(NODES, Scale.LOG.axis("seconds"));
    only(Scenario.CRASH).plot(times, "all, p99", row -> row.seconds(0.99, TrialResult::all));
    page.chart("Detection", DETECTION, times);
    only(Scenario.QUIET).load(new Chart(NODES, Scale.LOG.axis(BYTES.name())));
  }

  private void ablation() {
    page.paragraph(
        "4 of 100 nodes are blocked repeatedly for a minute, by default for 16 s each time."
            + " Each variant adds parts of Lifeguard to plain SWIM.");
    var charts = new LinkedHashMap<String, Chart>();
    for (CellResult row : rows) {
      String[] variant = row.cell().variant().split(": ", 2);
      var chart =
          charts.computeIfAbsent(variant[0], _ -> new Chart(Scale.CATEGORY.axis(""), PER_RUN));
      row.mean(TrialResult::falsePositives).ifPresent(y -> chart.add("all", variant[1], y));
      row.mean(TrialResult::falseAtHealthy)
          .ifPresent(y -> chart.add("at healthy nodes", variant[1], y));
    }
    charts.forEach((preset, chart) -> page.chart("False positives, " + preset, FALSE, chart));
  }

  private void loss() {
    only(Scenario.CRASH).detection(new Chart(LOSS, SECONDS));
    var quiet = only(Scenario.QUIET);
    var deaths = new Chart(LOSS, Scale.VALUE.axis("per node and hour"));
    quiet.plot(deaths, "false", row -> row.mean(run -> run.falsePositives() / nodeHours(row)));
    page.chart("False positives", FALSE, deaths);
    quiet.load(new Chart(LOSS, BYTES));
  }

  private static double nodeHours(CellResult row) {
    return row.options().hold().toMillis() / 3.6e6 * row.nodes();
  }

  private void splits() {
    var times = new Chart(NODES, SECONDS).mark("goal: larger", 2.5).mark("goal: smaller", 4);
    plot(times, "larger side", row -> row.seconds(0.99, TrialResult::largerMillis));
    plot(times, "smaller side", row -> row.seconds(0.99, TrialResult::smallerMillis));
    page.chart(
        "Detection", "Time until one side of a 3:2 split declares the other dead, p99.", times);
    recovery(new Chart(NODES, SECONDS).mark("goal: 10 nodes", 3).mark("goal: 1,000 nodes", 10));
  }

  private void detection(Chart chart) {
    plot(chart, "first, p50", row -> row.seconds(0.5, TrialResult::first));
    plot(chart, "all, p50", row -> row.seconds(0.5, TrialResult::all));
    plot(chart, "all, p99", row -> row.seconds(0.99, TrialResult::all));
    page.chart("Detection", DETECTION, chart);
  }

  private void recovery(Chart chart) {
    plot(chart, "p50", row -> row.seconds(0.5, TrialResult::healMillis));
    plot(chart, "p99", row -> row.seconds(0.99, TrialResult::healMillis));
    page.chart("Recovery", "Time from the heal or restart until all views are correct.", chart);
  }

  private void load(Chart chart) {
    plot(chart, "bytes", CellResult::bytes);
    page.chart("Load", LOAD, chart);
  }

  private void falsePositives() {
    var chart = new Chart(Scale.CATEGORY.axis("nodes"), PER_RUN);
    for (CellResult row : rows) {
      var name = row.options().scenario().title();
      row.mean(TrialResult::falsePositives)
          .ifPresent(y -> chart.add(name, Numbers.text(row.nodes()), y));
    }
    page.chart("False positives", FALSE, chart);
  }

  private void percentiles(
      String heading, Function<TrialResult, List<Long>> times, double toMillis) {
    var chart = new Chart(Scale.VALUE.axis("percentile"), Scale.VALUE.axis("milliseconds"));
    for (CellResult row : rows) {
      for (int percentile : PERCENTILES) {
        row.quantile(percentile / 100.0, times)
            .ifPresent(time -> chart.add(row.nodes() + " nodes", percentile, time * toMillis));
      }
    }
    page.chart(heading, "The distribution over all seeds.", chart);
  }

  /** Adds one series per cluster size if the x axis is the loss, otherwise one per variant. */
  private void plot(Chart chart, String name, Function<CellResult, OptionalDouble> value) {
    boolean byLoss = chart.x().equals(LOSS);
    for (CellResult row : rows) {
      var group = byLoss ? row.nodes() + " nodes" : row.cell().variant();
      double x = byLoss ? row.options().link().loss() * 100 : row.nodes();
      value.apply(row).ifPresent(y -> chart.add(group + ": " + name, x, y));
    }
  }

  private GossipCharts only(Scenario scenario) {
    return new GossipCharts(
        page, rows.stream().filter(row -> row.options().scenario() == scenario).toList());
  }
}
