package io.roster.testkit.drill.internal.stress;

import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.ReportTable;
import java.util.ArrayList;
import java.util.List;

/** The history of a {@link BurstDrill}, and what follows from it. */
public final class BurstVerdict {
  private static final long CALL_MILLIS_MAX = 1_000;

  private final List<Row> rows;

  BurstVerdict(List<Row> rows) {
    this.rows = List.copyOf(rows);
  }

  /** The bystander's calls. */
  record Calls(int count, long slowestMillis, List<String> failures) {}

  /** What happened during one burst. {@code harm} names each thing that was lost. */
  record Row(Burst burst, Tally tally, long millis, Calls calls, int nodesDied, List<String> harm) {
    List<String> violations() {
      var found = new ArrayList<>(harm);
      if (nodesDied > 0) {
        found.addFirst(nodesDied + " of the nodes died");
      }
      if (!calls.failures().isEmpty()) {
        found.add(
            "%d calls of the bystander failed, first with %s"
                .formatted(calls.failures().size(), calls.failures().getFirst()));
      }
      if (tally.served() < (burst.isRefusable ? Math.min(1, tally.asked()) : tally.asked())) {
        found.add("only %d of %d requests succeeded".formatted(tally.served(), tally.asked()));
      }
      return found;
    }

    boolean isLate() {
      return calls.slowestMillis() >= CALL_MILLIS_MAX;
    }

    String result() {
      return !violations().isEmpty() ? "failed" : isLate() ? "late" : "ok";
    }
  }

  /** The broken guarantees, which do not depend on the machine's speed. */
  public List<String> violations() {
    return rows.stream()
        .flatMap(row -> row.violations().stream().map(it -> row.burst() + ": " + it))
        .toList();
  }

  public List<String> missedTimes() {
    return rows.stream()
        .filter(Row::isLate)
        .map(
            row ->
                "%s: a call of the bystander took %d ms"
                    .formatted(row.burst(), row.calls().slowestMillis()))
        .toList();
  }

  public int nodesDied() {
    return rows.stream().mapToInt(Row::nodesDied).sum();
  }

  /** Empty without bursts. */
  public String table() {
    var header = List.of("burst", "work", "served", "of", "time", "calls", "slowest", "result");
    return rows.isEmpty()
        ? ""
        : new ReportTable(header, rows.stream().map(BurstVerdict::cells).toList()).text();
  }

  private static List<String> cells(Row row) {
    return List.of(
        row.burst().toString(),
        row.burst().description,
        String.valueOf(row.tally().served()),
        String.valueOf(row.tally().asked()),
        row.millis() + " ms",
        String.valueOf(row.calls().count()),
        row.calls().slowestMillis() + " ms",
        row.result());
  }

  public List<JsonLine> toJson() {
    return rows.stream()
        .map(
            row ->
                new JsonLine()
                    .put("burst", row.burst().toString())
                    .put("result", row.result())
                    .put("served", row.tally().served())
                    .put("asked", row.tally().asked())
                    .put("ms", row.millis())
                    .put("calls", row.calls().count())
                    .put("slowestMs", row.calls().slowestMillis()))
        .toList();
  }
}
