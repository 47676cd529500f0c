package io.roster.testkit.drill.internal.app;

import com.google.common.collect.Lists;
import io.roster.testkit.drill.internal.app.DeployJudge.Excuse;
import io.roster.testkit.drill.internal.app.DeployJudge.Finding;
import io.roster.testkit.drill.internal.app.DeployJudge.Step;
import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.ReportTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The part of a verdict that only the drill of a deploy has. */
record DeploySummary(List<Step> steps) {

  void addTo(AppFindings findings) {
    if (sum(Step::failed) > 0) {
      findings.fail("expected no failed call, got: " + sum(Step::failed));
    }
    if (unreadable() > 0) {
      findings.fail("expected no unreadable state, got: " + unreadable());
    }
    List<String> idle = steps.stream().filter(it -> it.calls() == 0).map(Step::name).toList();
    if (!idle.isEmpty() && steps.size() > 1) {
      findings.note(
          "saw no call to a worker and none of a Java client in: %s. There, only the load and --check can find failed calls"
              .formatted(String.join(", ", idle)));
    }
  }

  String counts() {
    return "calls: %d, failed: %d; unreadable states: %d; moves of workers: %d"
        .formatted(sum(Step::calls), sum(Step::failed), unreadable(), sum(Step::moves));
  }

  private long sum(ToLongFunction<Step> count) {
    return steps.stream().mapToLong(count).sum();
  }

  /** A state counts once, in however many steps it was unreadable. */
  private long unreadable() {
    return steps.stream()
        .flatMap(it -> it.unreadable().stream())
        .filter(it -> it.excuse() == Excuse.NONE)
        .map(Finding::name)
        .distinct()
        .count();
  }

  ReportTable overview() {
    return new ReportTable(
        List.of("step", "calls", "failed", "apart", "states", "unreadable", "apart", "moves"),
        Lists.transform(
            steps,
            it ->
                List.of(
                    it.name(),
                    "" + it.calls(),
                    "" + it.failed(),
                    "" + DeployJudge.count(it.failedCalls(), true),
                    "" + it.states(),
                    "" + DeployJudge.count(it.unreadable(), false),
                    "" + DeployJudge.count(it.unreadable(), true),
                    "" + it.moves())));
  }

  /** By their headings. They may have no rows. */
  Map<String, ReportTable> tables() {
    var tables = new LinkedHashMap<String, ReportTable>();
    tables.put("Failed calls", table("failed calls", Step::failedCalls, false));
    tables.put("Unreadable states", table("unreadable states", Step::unreadable, false));
    tables.put("Calls apart", table("calls apart", Step::failedCalls, true));
    tables.put("States apart", table("states apart", Step::unreadable, true));
    return tables;
  }

  /** Findings share a row if their reasons differ only in the name and in numbers. */
  private ReportTable table(String what, Function<Step, List<Finding>> all, boolean isExcused) {
    var rows = new ArrayList<List<String>>();
    for (Step step : steps) {
      all.apply(step).stream()
          .filter(it -> (it.excuse() != Excuse.NONE) == isExcused)
          .collect(
              Collectors.groupingBy(
                  it -> it.excuse() + it.reason().replace(it.name(), "").replaceAll("\\d+", ""),
                  LinkedHashMap::new,
                  Collectors.toList()))
          .values()
          .forEach(alike -> rows.add(row(step, alike, isExcused)));
    }
    return new ReportTable(List.of(what, "step", "from", "names", "why"), rows);
  }

  private static List<String> row(Step step, List<Finding> alike, boolean isExcused) {
    Finding first = alike.getFirst();
    return List.of(
        "" + DeployJudge.count(alike, isExcused),
        step.name(),
        AppClock.text(first.first()),
        AppChecker.examples(alike.stream().map(Finding::name).distinct().toList(), it -> it),
        (isExcused ? first.excuse().text + ": " : "") + reasonOf(first).replace('\n', ' '));
  }

  private static String reasonOf(Finding finding) {
    return AppFindings.withoutPasswords(finding.reason());
  }

  JsonLine json() {
    return new JsonLine()
        .put("calls", sum(Step::calls))
        .put("failed", sum(Step::failed))
        .put("unreadable", unreadable())
        .put("moves", sum(Step::moves))
        .put("steps", Lists.transform(steps, DeploySummary::json));
  }

  private static JsonLine json(Step step) {
    return new JsonLine()
        .put("step", step.name())
        .put("calls", step.calls())
        .put("failed", step.failed())
        .put("states", step.states())
        .put("moves", step.moves())
        .put("failedCalls", Lists.transform(step.failedCalls(), DeploySummary::json))
        .put("unreadableStates", Lists.transform(step.unreadable(), DeploySummary::json));
  }

  private static JsonLine json(Finding finding) {
    return new JsonLine()
        .put("name", finding.name())
        .put("on", finding.place())
        .put("from", AppClock.text(finding.first()))
        .put("count", finding.count())
        .put("reason", reasonOf(finding))
        .put(
            "apart",
            Optional.of(finding.excuse()).filter(it -> it != Excuse.NONE).map(Excuse::toString));
  }
}
