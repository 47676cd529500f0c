package io.roster.testkit.drill.partition;

import io.roster.testkit.drill.Split;
import io.roster.testkit.report.Chart;
import io.roster.testkit.report.Page;
import io.roster.testkit.report.ReportTable;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The HTML report of a partition drill. */
public final class PartitionReport {
  /** How much of the time before the cut the timeline shows. */
  private static final double LEAD_SECONDS = 2;

  private PartitionReport() {}

  public static String html(
      PartitionOptions options, List<History.Entry> history, PartitionVerdict verdict) {
    var split = options.split();
    var page = new Page();
    if (!verdict.isPass()) {
      page.section("Violations").preformatted(String.join("\n", verdict.complaints()));
    }
    page.section("Counts").preformatted(verdict.summary());
    page.section("Timeline").chart("Events by node", "", timeline(split, history));
    page.section("Contested names").table(contested(split, new Claims(history)));
    page.section("JSON").preformatted(verdict.toJson());

    var sides =
        split.sides().stream()
            .map(side -> side.stream().map(node -> "n" + node).collect(Collectors.joining(", ")))
            .collect(Collectors.joining(" | "));
    var cut = split.sides().size() == 1 ? "at " + split : "into " + sides;
    return page.html(
        "Partition drill: " + (verdict.isPass() ? "pass" : "fail"),
        "%d nodes with %d names were cut %s for at least %s s."
            .formatted(split.nodes(), options.names(), cut, options.hold().toMillis() / 1e3));
  }

  private static Chart timeline(Split split, List<History.Entry> history) {
    var chart =
        new Chart(Chart.Scale.VALUE.axis("seconds after the cut"), Chart.Scale.CATEGORY.axis(""));
    long cutNanos = History.first(history, Event.Cut.class::isInstance).orElse(0L);
    for (var entry : history) {
      double at = (entry.atNanos() - cutNanos) / 1e9;
      if (at < -LEAD_SECONDS) {
        continue;
      }
      switch (entry.event()) {
        case Event.SawDown(int node, _) -> chart.add("peer down", at, label(split, node));
        case Event.SawUp(int node, _) -> chart.add("peer up", at, label(split, node));
        case Event.Granted(var claim, _) -> chart.add("granted", at, label(split, claim.node()));
        case Event.Lost(var claim, _) -> chart.add("lost", at, label(split, claim.node()));
        case Event.Removed(var claim) -> chart.add("released", at, label(split, claim.node()));
        case Event.Cut _ -> chart.mark("cut", at);
        case Event.Healed _ -> chart.mark("healed", at);
        case Event.Agreed _ -> chart.mark("agreed", at);
        case Event.Denied _, Event.Undecided _, Event.Exited _ -> {}
      }
    }
    return chart;
  }

  private static ReportTable contested(Split split, Claims claims) {
    var rows =
        new TreeMap<>(claims.active())
            .values().stream()
                .filter(rivals -> rivals.size() > 1)
                .flatMap(List::stream)
                .map(it -> List.of(it.name(), label(split, it.node()), "" + claims.lossCount(it)))
                .toList();
    return new ReportTable(List.of("name", "claimed on", "loss notifications"), rows);
  }

  private static String label(Split split, int node) {
    return "n%d (side %d)".formatted(node, split.sideOf(node) + 1);
  }
}
