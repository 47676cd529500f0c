package io.roster.testkit.gossip.report;

import io.roster.testkit.report.Page;
import java.util.List;

/** The HTML report of a sweep or a single scenario. */
public final class GossipReport {
  private GossipReport() {}

  public static String html(String command, SweepRun.Outcome outcome) {
    var page = new Page();
    var rows = outcome.rows();
    if (rows.getFirst().cell().sweep().isEmpty()) {
      new GossipCharts(page, rows).addScenario();
    } else {
      sweeps(page, rows);
    }
    if (!outcome.skipped().isEmpty()) {
      page.section("Skipped").paragraph("These runs need a larger --budget.");
      page.preformatted(String.join("\n", outcome.skipped()));
    }
    page.section("All results")
        .paragraph("Times are simulated milliseconds.")
        .table(CellResult.table(rows));
    for (CellResult row : rows) {
      row.failures().forEach(it -> page.section("Failed: " + row.cell().title()).preformatted(it));
    }
    long runs = rows.stream().mapToLong(row -> row.runs().size()).sum();
    return page.html(
        "Gossip simulation",
        "%,d runs in %d s. Command: %s".formatted(runs, outcome.took().toSeconds(), command));
  }

  private static void sweeps(Page page, List<CellResult> rows) {
    page.section("Goals");
    page.paragraph(
        "The lan preset with 1 % datagram loss. Each time is the 99th percentile over the seeds,"
            + " for the worst cluster size. With fewer than 100 seeds, that is the slowest run.");
    page.table(
        SweepGoal.table(SweepGoals.of(rows)),
        text -> text.equals(SweepGoal.MET) ? "good" : text.equals(SweepGoal.MISSED) ? "bad" : "");
    for (Sweep sweep : Sweep.values()) {
      var own = rows.stream().filter(row -> row.cell().isOf(sweep) && row.hasRuns()).toList();
      if (!own.isEmpty()) {
        new GossipCharts(page, own).addSweep(sweep);
      }
    }
  }
}
