package io.roster.testkit.drill.internal.app;

import com.google.common.base.Joiner;
import io.roster.testkit.report.Chart;
import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.Numbers;
import io.roster.testkit.report.Page;
import io.roster.testkit.report.ReportTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.StringJoiner;

/** The result of a drill of an application, as text, JSON and HTML. */
public final class AppVerdict {
  static final int TEXT_ROWS_MAX = 20;
  static final int HTML_ROWS_MAX = 1_000;

  /** {@code recoveryMs} is empty if the drill failed in this round. */
  record Round(AppFault fault, OptionalLong recoveryMs, int names, int lost) {}

  private final AppPlan plan;
  private final List<Round> rounds;
  private final int names;
  private final List<AppChecker.Lost> lost;
  private final Chart timeline;
  private final List<String> complaints;

  AppVerdict(
      AppPlan plan, List<Round> rounds, AppChecker end, Chart timeline, List<String> complaints) {
    this.plan = plan;
    this.rounds = List.copyOf(rounds);
    this.names = end.names();
    this.lost = end.lost().stream().sorted(Comparator.comparing(it -> !it.isKept())).toList();
    this.timeline = timeline;
    this.complaints = List.copyOf(complaints);
  }

  public boolean isPass() {
    return complaints.isEmpty();
  }

  public String summary() {
    var text = new StringJoiner("\n");
    if (!rounds.isEmpty()) {
      text.add(faults().text());
    }
    if (!lost.isEmpty()) {
      text.add(lostNames(TEXT_ROWS_MAX).text());
    }
    complaints.forEach(text::add);
    return text.add((isPass() ? "pass: " : "FAIL: ") + counts()).toString();
  }

  public String toJson() {
    return new JsonLine()
        .put("verdict", isPass() ? "pass" : "fail")
        .put("ok", isPass())
        .put("seed", plan.seed())
        .put("nodes", plan.nodes().names().size())
        .put("quorum", plan.nodes().hasQuorum())
        .put("names", names)
        .put("faults", rounds.stream().map(AppVerdict::json).toList())
        .put("lost", lost.stream().map(AppVerdict::json).toList())
        .put("complaints", complaints)
        .toString();
  }

  private static JsonLine json(Round round) {
    return new JsonLine()
        .put("kind", round.fault().kind().toString())
        .put("nodes", round.fault().nodes())
        .put("recoveryMs", round.recoveryMs())
        .put("names", round.names())
        .put("lost", round.lost());
  }

  private static JsonLine json(AppChecker.Lost name) {
    return new JsonLine()
        .put("name", name.name())
        .put("node", name.node())
        .put("round", name.round())
        .put("keep", name.isKept());
  }

  public String html() {
    var page = new Page();
    if (!isPass()) {
      page.section("Violations").preformatted(String.join("\n", complaints));
    }
    page.section("Counts").paragraph(counts()).table(faults());
    page.section("Timeline").chart("Events by node", "", timeline);
    if (!lost.isEmpty()) {
      page.section("Lost names").table(lostNames(HTML_ROWS_MAX));
    }
    page.section("JSON").preformatted(toJson());
    AppPlan.Nodes nodes = plan.nodes();
    return page.html(
        "Application drill: " + (isPass() ? "pass" : "fail"),
        "%d nodes %s a quorum ran %s."
            .formatted(
                nodes.names().size(),
                nodes.hasQuorum() ? "with" : "without",
                Joiner.on(", ").join(nodes.modules())));
  }

  private String counts() {
    return "%d of %d faults with --seed %d; names: %d, lost: %d"
        .formatted(rounds.size(), plan.faults().size(), plan.seed(), names, lost.size());
  }

  private ReportTable faults() {
    var rows = new ArrayList<List<String>>();
    for (Round round : rounds) {
      String time = round.recoveryMs().isPresent() ? Numbers.millis(round.recoveryMs()) : "-";
      rows.add(
          List.of(
              "" + (rows.size() + 1),
              round.fault().toString(),
              time,
              "" + round.names(),
              "" + round.lost()));
    }
    return new ReportTable(List.of("round", "fault", "recovered in", "names", "lost"), rows);
  }

  private ReportTable lostNames(int max) {
    var rows = new ArrayList<List<String>>();
    lost.stream()
        .limit(max)
        .forEach(
            it ->
                rows.add(
                    List.of(it.name(), it.node(), "" + it.round(), it.isKept() ? "yes" : "no")));
    if (lost.size() > max) {
      rows.add(List.of("… and %d more in the JSON".formatted(lost.size() - max), "", "", ""));
    }
    return new ReportTable(List.of("lost name", "last on", "since round", "--keep"), rows);
  }
}
