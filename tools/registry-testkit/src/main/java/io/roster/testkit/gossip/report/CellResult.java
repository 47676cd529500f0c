package io.roster.testkit.gossip.report;

import io.roster.testkit.gossip.TrialOptions;
import io.roster.testkit.gossip.TrialResult;
import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.Numbers;
import io.roster.testkit.report.ReportTable;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The results of one cell.
 *
 * @param runs the successful runs
 * @param failures the message of each failed run, with seed and trace
 */
public record CellResult(Cell cell, List<TrialResult> runs, List<String> failures) {
  private record Column(String header, String key, Function<CellResult, Object> value) {}

  private static final List<Column> COLUMNS =
      List.of(
          new Column("variant", "variant", row -> row.cell.variant()),
          new Column("scenario", "scenario", row -> row.options().scenario().title()),
          new Column("nodes", "nodes", CellResult::nodes),
          new Column("seeds", "seeds", row -> row.runs.size()),
          new Column("first p50", "detectFirstMs", row -> row.quantile(0.5, TrialResult::first)),
          new Column("all p50", "detectAllMedianMs", row -> row.quantile(0.5, TrialResult::all)),
          new Column("all p99", "detectAllP99Ms", row -> row.p99(TrialResult::all)),
          new Column("larger p99", "largerP99Ms", row -> row.p99(TrialResult::largerMillis)),
          new Column("smaller p99", "smallerP99Ms", row -> row.p99(TrialResult::smallerMillis)),
          new Column("heal p99", "healMs", row -> row.p99(TrialResult::healMillis)),
          new Column("false", "falsePositives", CellResult::falsePositives),
          new Column("at healthy", "falseAtHealthy", CellResult::falseAtHealthy),
          new Column("slow deaths", "slowDeaths", CellResult::slowDeaths),
          new Column("B/node/s", "bytesPerNodePerSecond", CellResult::bytes),
          new Column("packets/node/s", "packetsPerNodePerSecond", CellResult::packets),
          new Column("violations", "violations", row -> row.failures.size()));

  public static ReportTable table(List<CellResult> rows) {
    return new ReportTable(
        COLUMNS.stream().map(Column::header).toList(),
        rows.stream().map(row -> COLUMNS.stream().map(row::text).toList()).toList());
  }

  private String text(Column column) {
    return switch (column.value().apply(this)) {
      case OptionalLong value -> value.isPresent() ? Numbers.text((double) value.getAsLong()) : "-";
      case OptionalDouble value -> value.isPresent() ? Numbers.text(value.getAsDouble()) : "-";
      case Number value -> Numbers.text(value.doubleValue());
      case Object value -> value.toString();
    };
  }

  JsonLine json() {
    var json = new JsonLine();
    COLUMNS.forEach(column -> json.put(column.key(), column.value().apply(this)));
    return json;
  }

  boolean hasRuns() {
    return !runs.isEmpty();
  }

  TrialOptions options() {
    return cell.options();
  }

  int nodes() {
    return options().nodes();
  }

  /** The nearest-rank quantile of the values of all runs. */
  OptionalLong quantile(double share, Function<TrialResult, List<Long>> values) {
    var sorted = runs.stream().flatMap(run -> values.apply(run).stream()).sorted().toList();
    int rank = (int) Math.ceil(share * sorted.size());
    return sorted.isEmpty() ? OptionalLong.empty() : OptionalLong.of(sorted.get(rank - 1));
  }

  OptionalLong p99(Function<TrialResult, List<Long>> values) {
    return quantile(0.99, values);
  }

  OptionalDouble seconds(double share, Function<TrialResult, List<Long>> millis) {
    return quantile(share, millis).stream().mapToDouble(value -> value / 1e3).findAny();
  }

  OptionalDouble mean(ToDoubleFunction<TrialResult> value) {
    return runs.stream().mapToDouble(value).average();
  }

  OptionalDouble bytes() {
    return mean(TrialResult::bytesPerNodePerSecond);
  }

  OptionalDouble packets() {
    return mean(TrialResult::packetsPerNodePerSecond);
  }

  long falsePositives() {
    return runs.stream().mapToLong(TrialResult::falsePositives).sum();
  }

  long falseAtHealthy() {
    return runs.stream().mapToLong(TrialResult::falseAtHealthy).sum();
  }

  long slowDeaths() {
    return runs.stream().mapToLong(TrialResult::slowDeaths).sum();
  }
}
