package io.roster.testkit.drill.internal.sick;

import com.google.common.math.Quantiles;
import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.StringJoiner;

/** The result of a {@link SickDrill}. Record components are JSON keys, except {@code failed}. */
public record SickVerdict(List<Round> rounds) {
  private static final Gson JSON = new Gson();
  private static final String ROW = "%-12s %8s %5s %9s %7s %10s %11s %9s";

  record Sample(long millis, boolean hasFailed) {
    boolean isLate() {
      return hasFailed || millis >= 1000;
    }
  }

  /** The requests of one round. A failure is late, however soon it came. */
  public record Times(
      int count, long late, long failed, long medianMs, long p99Ms, long slowestMs) {
    static Times of(List<Sample> samples) {
      return new Times(
          samples.size(),
          samples.stream().filter(Sample::isLate).count(),
          samples.stream().filter(Sample::hasFailed).count(),
          percentile(50, samples),
          percentile(99, samples),
          percentile(100, samples));
    }

    private static long percentile(int percent, List<Sample> samples) {
      var millis = samples.stream().map(Sample::millis).toList();
      return Math.round(Quantiles.percentiles().index(percent).compute(millis));
    }

    static Times parse(String json) {
      return JSON.fromJson(json, Times.class);
    }

    String toJson() {
      return JSON.toJson(this);
    }
  }

  /** What the users of the other nodes saw while {@code sick} had the fault. */
  public record Round(String sick, boolean master, Times requests, int leasesLost, long returnMs) {
    boolean isPass() {
      return leasesLost == 0 && requests.late() * 100 <= requests.count();
    }
  }

  public boolean isPass() {
    return rounds.stream().allMatch(Round::isPass);
  }

  public String toJson() {
    JsonObject json = JSON.toJsonTree(this).getAsJsonObject();
    json.getAsJsonArray("rounds")
        .forEach(it -> it.getAsJsonObject().getAsJsonObject("requests").remove("failed"));
    json.addProperty("verdict", isPass() ? "pass" : "fail");
    return json.toString();
  }

  public String summary() {
    var table = new StringJoiner(System.lineSeparator());
    table.add(
        ROW.formatted(
            "sick node",
            "requests",
            "late",
            "median ms",
            "99 % ms",
            "slowest ms",
            "leases lost",
            "return ms"));
    for (Round round : rounds) {
      Times times = round.requests();
      table.add(
          ROW.formatted(
              round.sick() + (round.master() ? " (master)" : ""),
              times.count(),
              times.late(),
              times.medianMs(),
              times.p99Ms(),
              times.slowestMs(),
              round.leasesLost(),
              round.returnMs()));
    }
    return table.toString();
  }
}
