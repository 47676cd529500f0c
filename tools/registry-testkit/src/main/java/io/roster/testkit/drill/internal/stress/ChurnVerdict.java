package io.roster.testkit.drill.internal.stress;

import com.google.common.math.Quantiles;
import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.roster.testkit.drill.internal.LeaseStage;
import io.roster.testkit.report.ReportTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The result of a {@link ChurnDrill}. Record components are JSON keys.
 *
 * <p>A figure has levelled off if its median in the last third of the samples is hardly above its
 * highest earlier value. Averages would not do: a voter's heap rises and falls with its snapshots.
 */
public record ChurnVerdict(int failedRounds, List<Sample> samples) implements LeaseStage.Verdict {
  private static final double MB = 1 << 20;

  private record Figure(String unit, ToLongFunction<Usage> of, int growthMax) {}

  /** What each JVM held after some time. */
  public record Sample(long seconds, int rounds, Map<String, Usage> jvms) {
    @Override
    public String toString() {
      return jvms.entrySet().stream()
          .map(jvm -> jvm.getKey() + " " + cell(jvm.getValue()))
          .collect(Collectors.joining(";  ", "MB, threads, descriptors:  ", ""));
    }
  }

  private static String cell(Usage usage) {
    return String.format(
        Locale.ROOT, "%5.1f %3d %3d", usage.heapBytes() / MB, usage.threads(), usage.descriptors());
  }

  public List<String> complaints() {
    var complaints = new ArrayList<String>();
    int rounds = samples.getLast().rounds();
    // A few failures are the machine's. Many would hide a leak.
    if (failedRounds * 100 > rounds) {
      complaints.add("%d of %d rounds failed".formatted(failedRounds, rounds));
    }
    // The allowance of a short run is smaller, or it would pass while its heap grows.
    var figures =
        List.of(
            new Figure("kB of heap", usage -> usage.heapBytes() >> 10, Math.min(rounds, 1024)),
            new Figure("threads", Usage::threads, 8),
            new Figure("descriptors", Usage::descriptors, 8));
    for (String jvm : samples.getFirst().jvms().keySet()) {
      for (Figure figure : figures) {
        long growth = growth(jvm, figure);
        if (growth > figure.growthMax()) {
          complaints.add("%s still grew by %d %s".formatted(jvm, growth, figure.unit()));
        }
      }
    }
    return complaints;
  }

  private long growth(String jvm, Figure figure) {
    var values =
        samples.stream()
            .map(it -> figure.of().applyAsLong(Objects.requireNonNull(it.jvms().get(jvm))))
            .toList();
    int lastThird = values.size() * 2 / 3;
    return Math.round(Quantiles.median().compute(values.subList(lastThird, values.size())))
        - Collections.max(values.subList(0, lastThird));
  }

  @Override
  public boolean isPass() {
    return complaints().isEmpty();
  }

  @Override
  public String summary() {
    var header = new ArrayList<>(List.of("time", "rounds"));
    header.addAll(samples.getFirst().jvms().keySet());
    var rows = new ArrayList<List<String>>();
    for (Sample sample : samples) {
      var row = new ArrayList<>(List.of(sample.seconds() + " s", String.valueOf(sample.rounds())));
      sample.jvms().values().forEach(usage -> row.add(cell(usage)));
      rows.add(row);
    }
    return "live heap in MB, threads and descriptors:\n"
        + new ReportTable(header, rows).text()
        + (isPass() ? "all have levelled off" : String.join("\n", complaints()));
  }

  @Override
  public JsonObject figures() {
    JsonObject json = LeaseStage.Verdict.super.figures();
    json.add("complaints", new Gson().toJsonTree(complaints()));
    return json;
  }
}
