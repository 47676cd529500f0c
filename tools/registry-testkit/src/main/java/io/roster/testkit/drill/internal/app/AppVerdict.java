package io.roster.testkit.drill.internal.app;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.node.names.internal.history.HistoryReport.Owner;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.Numbers;
import io.roster.testkit.report.Page;
import io.roster.testkit.report.ReportTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.stream.Collectors;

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
  private final AppTimeline timeline;
  private final List<AppTimeline.Gap> gaps;
  private final Map<String, String> reasons;
  private final List<Owner> contests;
  private final CodeJudge judge;
  private final List<Overlap> overlaps;
  private final long unlisted;
  private final List<String> notes;
  private final List<String> complaints;
  private final List<String> warnings;
  private final Optional<DeploySummary> deploy;

  AppVerdict(
      AppPlan plan,
      List<Round> rounds,
      AppChecker end,
      AppTimeline timeline,
      CodeJudge judge,
      AppFindings findings,
      Optional<DeploySummary> deploy) {
    this.deploy = deploy;
    this.plan = plan;
    this.rounds = List.copyOf(rounds);
    this.names = end.names();
    this.lost = end.lost().stream().sorted(Comparator.comparing(it -> !it.isKept())).toList();
    this.timeline = timeline;
    this.judge = judge;
    this.gaps = timeline.gaps();
    this.reasons = findings.reasons.of(lost, Lists.transform(rounds, Round::fault));
    this.contests = findings.reasons.contests();
    // The application's faults first.
    this.overlaps =
        judge.ledger.overlaps().stream()
            .sorted(Comparator.comparing(judge::causeOf).thenComparing(it -> it.from))
            .toList();
    this.unlisted = judge.ledger.unlisted();
    this.notes = findings.notes();
    this.complaints = findings.complaints();
    this.warnings = findings.warnings();
  }

  private String repeat() {
    return AppFindings.withoutPasswords(plan.repeat());
  }

  public boolean isPass() {
    return complaints.isEmpty();
  }

  public String summary() {
    var text = new StringJoiner("\n");
    if (!rounds.isEmpty()) {
      text.add(faults().text());
    }
    nameTables(TEXT_ROWS_MAX).values().forEach(table -> text.add(table.text()));
    notes.forEach(it -> text.add("note: " + it));
    warnings.forEach(it -> text.add("warning: " + it));
    complaints.forEach(text::add);
    if (!isPass()) {
      text.add("repeat it with: " + repeat());
    }
    return text.add((isPass() ? "pass: " : "FAIL: ") + counts()).toString();
  }

  public String toJson() {
    var json =
        new JsonLine()
            .put("verdict", isPass() ? "pass" : "fail")
            .put("ok", isPass())
            .put("seed", plan.seed())
            .put("nodes", plan.nodes().names().size())
            .put("quorum", plan.nodes().layout().hasQuorum())
            .put("names", names)
            .put("faults", rounds.stream().map(AppVerdict::json).toList())
            .put("lost", lost.stream().map(this::lostJson).toList())
            .put("keep", gaps.stream().map(AppVerdict::json).toList())
            .put("contested", contests.stream().map(AppVerdict::json).toList())
            .put("overlaps", overlaps.stream().map(it -> it.json(judge.causeOf(it))).toList())
            .put("notes", notes)
            .put("repeat", repeat())
            .put("warnings", warnings)
            .put("complaints", complaints);
    deploy.ifPresent(it -> json.put("deploy", it.json()));
    return json.toString();
  }

  private static JsonLine json(Round round) {
    return new JsonLine()
        .put("kind", round.fault().kind().toString())
        .put("nodes", round.fault().nodes())
        .put("recoveryMs", round.recoveryMs())
        .put("names", round.names())
        .put("lost", round.lost());
  }

  private static JsonLine json(AppTimeline.Gap gap) {
    return new JsonLine()
        .put("name", gap.name())
        .put("longestWithoutOwnerMs", gap.span().length().toMillis())
        .put("failovers", gap.failovers());
  }

  private static JsonLine json(Owner loser) {
    return new JsonLine()
        .put("name", loser.name())
        .put("node", loser.place())
        .put("outcome", outcome(loser))
        .put("reason", AppReasons.explain(loser));
  }

  private static String outcome(Owner loser) {
    return loser.cause().name().toLowerCase(Locale.ROOT);
  }

  private JsonLine lostJson(AppChecker.Lost name) {
    return new JsonLine()
        .put("name", name.name())
        .put("node", name.node())
        .put("round", name.round())
        .put("keep", name.isKept())
        .put("reason", reasons.getOrDefault(name.name(), ""));
  }

  public String html() {
    var page = new Page();
    addFindings(page, "Violations", complaints);
    addFindings(page, "Warnings", warnings);
    addFindings(page, "Not exercised", notes);
    page.section("Counts").paragraph(counts()).table(faults());
    page.section("Timeline")
        .chart(
            "Where the code of each owner ran",
            "At most %d names, locks and elections that were lost or contested, those of --keep first. A killed or paused node counts as no owner."
                .formatted(AppTimeline.LANES_MAX),
            timeline.lanes(contests.stream().map(Owner::name).collect(Collectors.toSet())));
    page.chart("Events by node", "", timeline.chart());
    nameTables(HTML_ROWS_MAX).forEach((heading, table) -> page.section(heading).table(table));
    page.section("JSON").preformatted(toJson());
    AppPlan.Nodes nodes = plan.nodes();
    return page.html(
        "Application drill: " + (isPass() ? "pass" : "fail"),
        "%s ran %s."
            .formatted(
                nodes.describe(),
                nodes.command().isEmpty()
                    ? Joiner.on(", ").join(nodes.modules())
                    : "the --node-command"));
  }

  /** The lines after the first are the output of a program. */
  private static void addFindings(Page page, String heading, List<String> findings) {
    if (!findings.isEmpty()) {
      page.section(heading);
    }
    for (String finding : findings) {
      String[] parts = finding.split("\n", 2);
      page.paragraph(parts[0]);
      if (parts.length > 1) {
        page.preformatted(parts[1]);
      }
    }
  }

  private String counts() {
    return "%d of %d ".formatted(rounds.size(), plan.faults().size())
        + deploy.map(it -> "steps; " + it.counts()).orElse("faults with --seed " + plan.seed())
        + "; names: %d, lost: %d".formatted(names, lost.size())
        + (overlaps.isEmpty() ? "" : ", overlaps: " + (overlaps.size() + unlisted))
        + (warnings.isEmpty() ? "" : ", warnings: " + warnings.size());
  }

  private ReportTable faults() {
    if (deploy.isPresent()) {
      return deploy.get().overview();
    }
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

  /** Those with rows, by their headings. */
  private Map<String, ReportTable> nameTables(int max) {
    var tables = new LinkedHashMap<String, ReportTable>();
    deploy
        .map(DeploySummary::tables)
        .orElse(Map.of())
        .forEach((heading, all) -> tables.put(heading, table(all.header(), all.rows(), max)));
    tables.put(
        "Lost names",
        table(
            List.of("lost name", "last on", "since round", "--keep", "why"),
            Lists.transform(lost, this::cells),
            max));
    tables.put(
        "Contested names",
        table(
            List.of("contested name", "lost on", "at", "outcome", "why"),
            Lists.transform(contests, this::cells),
            max));
    tables.put(
        "Two owners at once",
        table(Overlap.HEADER, Lists.transform(overlaps, it -> it.cells(judge.causeOf(it))), max));
    tables.put(
        "Names of --keep",
        table(
            List.of("name of --keep", "longest without an owner", "from", "failovers"),
            Lists.transform(gaps, this::cells),
            max));
    return Maps.filterValues(tables, it -> !it.rows().isEmpty());
  }

  private List<String> cells(AppChecker.Lost name) {
    return List.of(
        name.name(),
        name.node(),
        "" + name.round(),
        name.isKept() ? "yes" : "no",
        reasons.getOrDefault(name.name(), "not recorded; a worker may only be idle"));
  }

  private List<String> cells(Owner loser) {
    return List.of(
        loser.name(),
        loser.place(),
        loser.cause() == OwnerEnd.KEPT ? "-" : AppClock.text(Instant.ofEpochMilli(loser.untilMs())),
        outcome(loser),
        AppReasons.explain(loser));
  }

  private List<String> cells(AppTimeline.Gap gap) {
    long millis = gap.span().length().toMillis();
    return List.of(
        gap.name(),
        millis + " ms",
        millis == 0 ? "-" : AppClock.text(gap.span().from()),
        "" + gap.failovers());
  }

  private static ReportTable table(List<String> header, List<List<String>> all, int max) {
    var rows = new ArrayList<>(all.subList(0, Math.min(max, all.size())));
    if (all.size() > max) {
      rows.add(new ArrayList<>(Collections.nCopies(header.size(), "")));
      rows.getLast().set(0, "… and %d more in the JSON".formatted(all.size() - max));
    }
    return new ReportTable(header, rows);
  }
}
