package io.roster.testkit.drill.internal.sick;

import com.google.common.math.Quantiles;
import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.roster.testkit.drill.internal.LeaseStage;
import io.roster.testkit.report.ReportTable;
import java.util.List;

/** The result of a {@link SickDrill}. Record components are JSON keys, except {@code failed}. */
public record SickVerdict(List<Round> rounds) implements LeaseStage.Verdict {
  private static final Gson JSON = new Gson();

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

  @Override
  public boolean isPass() {
    return rounds.stream().allMatch(Round::isPass);
  }

  @Override
  public JsonObject figures() {
    JsonObject json = LeaseStage.Verdict.super.figures();
    json.getAsJsonArray("rounds")
        .forEach(it -> it.getAsJsonObject().getAsJsonObject("requests").remove("failed"));
    return json;
  }

  @Override
  public String summary() {
    var header =
        List.of(
            "sick node",
            "requests",
            "late",
            "median ms",
            "99 % ms",
            "slowest ms",
            "leases lost",
            "return ms");
    return new ReportTable(header, rounds.stream().map(SickVerdict::cells).toList()).text().strip();
  }

  private static List<String> cells(Round round) {
    Times times = round.requests();
    return List.of(
        round.sick() + (round.master() ? " (master)" : ""),
        "" + times.count(),
        "" + times.late(),
        "" + times.medianMs(),
        "" + times.p99Ms(),
        "" + times.slowestMs(),
        "" + round.leasesLost(),
        "" + round.returnMs());
  }
}
