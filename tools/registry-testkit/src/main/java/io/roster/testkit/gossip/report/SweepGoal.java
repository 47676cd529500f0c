package io.roster.testkit.gossip.report;

import io.roster.testkit.report.Numbers;
import io.roster.testkit.report.ReportTable;
import java.util.List;
import java.util.OptionalDouble;

/**
 * A target for gossip and the value that a sweep measured.
 *
 * @param measured the worst value of the relevant cells; empty if none ran
 * @param isComplete whether each of those cells ran at least once
 */
public record SweepGoal(
    String name,
    double bound,
    boolean isAtMost,
    OptionalDouble measured,
    String unit,
    long runs,
    boolean isComplete) {

  static final String MET = "met";
  static final String MISSED = "MISSED";

  public boolean isMet() {
    return isComplete && measured.isPresent() && isWithin(measured.getAsDouble());
  }

  public boolean isMissed() {
    return measured.isPresent() && !isWithin(measured.getAsDouble());
  }

  private boolean isWithin(double value) {
    return isAtMost ? value <= bound : value >= bound;
  }

  public static ReportTable table(List<SweepGoal> goals) {
    return new ReportTable(
        List.of("goal", "target", "measured", "seeds", "verdict"),
        goals.stream().map(SweepGoal::texts).toList());
  }

  private List<String> texts() {
    return List.of(
        name,
        (isAtMost ? "≤ " : "≥ ") + with(bound),
        measured.isPresent() ? with(measured.getAsDouble()) : "-",
        "%,d".formatted(runs),
        verdict());
  }

  private String verdict() {
    if (measured.isEmpty()) {
      return "not run";
    }
    return isMissed() ? MISSED : isMet() ? MET : "partly run";
  }

  private String with(double value) {
    return (Numbers.text(value) + " " + unit).strip();
  }
}
