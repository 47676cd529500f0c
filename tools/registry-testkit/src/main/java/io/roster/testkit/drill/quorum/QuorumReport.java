package io.roster.testkit.drill.quorum;

import io.roster.testkit.contest.Observation.Outcome;
import io.roster.testkit.report.Chart;
import io.roster.testkit.report.Page;

/** The HTML report of a drill with a quorum. */
final class QuorumReport {

  private QuorumReport() {}

  static String html(QuorumDrillOptions options, QuorumHistory history, QuorumVerdict verdict) {
    var page = new Page();
    if (!verdict.isPass()) {
      page.section("Violations").preformatted(String.join("\n", verdict.complaints()));
    }
    page.section("Counts").preformatted(verdict.summary());
    page.section("Timeline").chart("Events by node", "", timeline(history));
    page.section("JSON").preformatted(verdict.toJson());
    return page.html(
        "Partition drill with a quorum: " + (verdict.isPass() ? "pass" : "fail"),
        "%d nodes, of which the first %d vote, were cut: %s."
            .formatted(verdict.nodes(), verdict.voters(), options.split()));
  }

  private static Chart timeline(QuorumHistory history) {
    var chart =
        new Chart(Chart.Scale.VALUE.axis("seconds after the cut"), Chart.Scale.CATEGORY.axis(""));
    long cut = history.stage(Stage.Kind.WHOLE).orElseThrow().to();
    chart.mark("cut", 0);
    history
        .stage(Stage.Kind.FLAPPING)
        .ifPresent(it -> chart.mark("flaps", (it.from() - cut) / 1e9));
    history.stage(Stage.Kind.HEALED).ifPresent(it -> chart.mark("healed", (it.from() - cut) / 1e9));
    for (var request : history.requests()) {
      if (request.outcome() == Outcome.GRANTED || request.outcome() == Outcome.REFUSED) {
        var series = request.outcome() == Outcome.GRANTED ? "granted" : "refused";
        chart.add(series, (request.to() - cut) / 1e9, "n" + request.node());
      }
    }
    for (var owned : history.ownerships()) {
      if (owned.isLost()) {
        chart.add("owner stopped", (owned.to() - cut) / 1e9, "n" + owned.node());
      }
    }
    return chart;
  }
}
