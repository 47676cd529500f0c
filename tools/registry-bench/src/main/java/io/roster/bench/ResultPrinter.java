package io.roster.bench;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.roster.node.cli.Table;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Prints results as a table and as one line of JSON. */
final class ResultPrinter {

  private static final Gson JSON = new GsonBuilder().serializeNulls().create();

  private ResultPrinter() {}

  static void print(Suite.Result result, PrintWriter out, boolean json) {
    var table =
        new Table(
            "work", "unit", "ours", "rounds", "peer", "theirs", "rounds", "ratio", "goal", "met");
    for (ResultRow row : result.rows()) {
      table.row(
          row.work(),
          row.unit(),
          figure(row.ours()),
          count(row.ours()),
          row.peer() == null ? "-" : row.peer(),
          figure(row.theirs()),
          count(row.theirs()),
          ratio(row.ratio()),
          goal(row.goal()),
          row.met() == null ? "-" : row.met() ? "yes" : "no");
      Rounds ours = firstMinute(row.ours());
      Rounds theirs = firstMinute(row.theirs());
      if (ours != null) {
        table.row(
            "  in the first minute",
            row.unit(),
            figure(ours),
            count(ours),
            Objects.toString(row.peer(), "-"),
            figure(theirs),
            count(theirs),
            "-",
            "-",
            "-");
      }
    }
    table.print(out);
    if (json) {
      out.println(json(result));
    }
    out.flush();
  }

  private static @Nullable Rounds firstMinute(@Nullable Rounds rounds) {
    return rounds == null ? null : rounds.firstMinute();
  }

  static String json(Suite.Result result) {
    var rows = new JsonArray();
    result.rows().forEach(row -> rows.add(json(row)));
    var all = new JsonObject();
    all.addProperty("suite", result.suite());
    all.add("rows", rows);
    return JSON.toJson(all);
  }

  private static JsonObject json(ResultRow row) {
    var object = new JsonObject();
    object.addProperty("work", row.work());
    object.addProperty("unit", row.unit());
    add(object, "ours", row.ours());
    object.addProperty("peer", row.peer());
    add(object, "theirs", row.theirs());
    if (firstMinute(row.ours()) != null) {
      add(object, "oursFirstMinute", firstMinute(row.ours()));
      add(object, "theirsFirstMinute", firstMinute(row.theirs()));
    }
    object.addProperty("ratio", row.ratio());
    switch (row.goal()) {
      case Threshold.None() -> object.addProperty("goal", (Double) null);
      case Threshold.Ratio(double factor) -> object.addProperty("goal", factor);
      case Threshold.AtMost(double bound) -> object.addProperty("atMost", bound);
      case Threshold.AtLeast(double bound) -> object.addProperty("atLeast", bound);
    }
    object.addProperty("met", row.met());
    return object;
  }

  private static void add(JsonObject row, String side, @Nullable Rounds rounds) {
    row.addProperty(side, rounds == null ? null : rounds.median());
    if (rounds != null) {
      row.addProperty(side + "Lowest", rounds.lowest());
      row.addProperty(side + "Highest", rounds.highest());
      row.addProperty(side + "Rounds", rounds.count());
    }
  }

  private static String goal(Threshold goal) {
    return switch (goal) {
      case Threshold.None() -> "-";
      case Threshold.Ratio(double factor) -> "ratio ≥ " + bound(factor);
      case Threshold.AtMost(double bound) -> "≤ " + bound(bound);
      case Threshold.AtLeast(double bound) -> "≥ " + bound(bound);
    };
  }

  private static String bound(double value) {
    int digits = value == Math.rint(value) ? 0 : value * 10 == Math.rint(value * 10) ? 1 : 2;
    return String.format(Locale.ROOT, "%,." + digits + "f", value);
  }

  private static String figure(@Nullable Rounds rounds) {
    return Objects.toString(rounds, "-");
  }

  private static String count(@Nullable Rounds rounds) {
    return rounds == null ? "-" : String.valueOf(rounds.count());
  }

  private static String ratio(@Nullable Double value) {
    return value == null ? "-" : String.format(Locale.ROOT, "%.2f", value);
  }
}
