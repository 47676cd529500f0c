package io.roster.testkit.drill.workers;

import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.ReportTable;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * What came out of a drill.
 *
 * @param faults how many faults there were
 * @param acknowledged writes that were answered
 * @param found what the journals hold, against the answers
 * @param notAliveOnce journals with no process, or with several
 * @param conflictsKept losing sides of splits that the cluster has kept
 * @param periods what answers were like after each kind of step
 * @param complaints why it failed; empty if it passed
 */
public record WorkerVerdict(
    int faults,
    long acknowledged,
    Found found,
    int notAliveOnce,
    int conflictsKept,
    List<Period> periods,
    List<String> complaints) {

  /**
   * What the journals hold, against what writers were told.
   *
   * @param lost numbers that were acknowledged and are missing
   * @param duplicated numbers that were entered twice
   * @param outOfOrder numbers that were entered after a greater one
   */
  public record Found(long lost, long duplicated, long outOfOrder) {}

  /**
   * All the time after steps of one kind.
   *
   * @param kind of the steps
   * @param steps how many there were
   * @param answers how many answers belong to it
   * @param longest the longest of them
   * @param late how many took longer than they may
   * @param missing numbers that journals turned out to lack; after a split, those of the other side
   */
  public record Period(
      Step.Kind kind, int steps, long answers, Duration longest, long late, long missing) {}

  /** Copies the lists. */
  public WorkerVerdict {
    periods = List.copyOf(periods);
    complaints = List.copyOf(complaints);
  }

  /** Whether every promise was kept. */
  public boolean isPass() {
    return complaints.isEmpty();
  }

  /** The longest answer among those that may not take longer than some limit. */
  public Duration longest() {
    return periods.stream()
        .filter(period -> period.kind().answerWithin().isPresent())
        .map(Period::longest)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  /** A row for each kind of step. */
  public ReportTable table() {
    return new ReportTable(
        List.of("after", "times", "answers", "longest", "allowed", "too late", "missing"),
        periods.stream()
            .map(
                period ->
                    List.of(
                        period.kind().toString(),
                        String.valueOf(period.steps()),
                        String.valueOf(period.answers()),
                        millis(period.longest()),
                        period.kind().answerWithin().map(WorkerVerdict::millis).orElse("-"),
                        String.valueOf(period.late()),
                        String.valueOf(period.missing())))
            .toList());
  }

  /** One line for people. */
  public String summary() {
    return String.format(
        Locale.ROOT,
        "%d faults, %d writes acknowledged: %d lost, %d entered twice, %d out of order",
        faults,
        acknowledged,
        found.lost(),
        found.duplicated(),
        found.outOfOrder());
  }

  /** One line for programs. */
  public JsonLine toJson() {
    return new JsonLine()
        .put("ok", isPass())
        .put("acknowledged", acknowledged)
        .put("lost", found.lost())
        .put("duplicated", found.duplicated())
        .put("outOfOrder", found.outOfOrder())
        .put("notAliveOnce", notAliveOnce)
        .put("conflictsKept", conflictsKept)
        .put("longestMs", longest().toMillis())
        .put("faults", faults);
  }

  private static String millis(Duration duration) {
    return duration.toMillis() + " ms";
  }
}
