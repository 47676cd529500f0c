package io.roster.testkit.drill.workers;

import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.ReportTable;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The result of a drill.
 *
 * @param notAliveOnce journals with several processes, and declared ones with none
 * @param refusedButRun attempts that failed as certainly not run and are in a final state
 * @param isSafe whether all complaints are about time limits
 */
public record WorkerVerdict(
    int faults,
    long acknowledged,
    Found found,
    int notAliveOnce,
    int conflictsKept,
    List<Period> periods,
    List<String> complaints,
    Reads reads,
    long refusedButRun,
    int passivations,
    boolean isSafe) {

  /** {@code stale} includes those that the memory store allows after a cut. */
  public record Reads(long answered, long stale) {}

  public record Found(long lost, long duplicated, long outOfOrder) {}

  /**
   * Reply statistics for one kind of step. {@code missing} counts the earlier writes that replies
   * reported as absent, which is expected during a split of the memory store.
   */
  public record Period(
      Step.Kind kind, int steps, long answers, Duration longest, long late, long missing) {}

  public boolean isPass() {
    return complaints.isEmpty();
  }

  /** The number of writes that got no reply within their time limit. */
  public long late() {
    return periods.stream().mapToLong(Period::late).sum();
  }

  /** The slowest reply among those that have a time limit. */
  public Duration longest() {
    return periods.stream()
        .filter(period -> period.kind().replyLimit().isPresent())
        .map(Period::longest)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  public ReportTable table() {
    return new ReportTable(
        List.of("after", "times", "replies", "longest", "allowed", "too late", "missing"),
        periods.stream()
            .map(
                period ->
                    List.of(
                        period.kind().toString(),
                        String.valueOf(period.steps()),
                        String.valueOf(period.answers()),
                        millis(period.longest()),
                        period.kind().replyLimit().map(WorkerVerdict::millis).orElse("-"),
                        String.valueOf(period.late()),
                        String.valueOf(period.missing())))
            .toList());
  }

  public String summary() {
    return String.format(
        Locale.ROOT,
        "%d faults, %d writes acknowledged: %d lost, %d applied twice, %d out of order; %d reads: %d stale",
        faults,
        acknowledged,
        found.lost(),
        found.duplicated(),
        found.outOfOrder(),
        reads.answered(),
        reads.stale());
  }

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
        .put("faults", faults)
        .put("reads", reads.answered())
        .put("staleReads", reads.stale())
        .put("missing", periods.stream().mapToLong(Period::missing).sum())
        .put("refusedButRun", refusedButRun)
        .put("passivations", passivations)
        .put("safe", isSafe)
        .put("late", late())
        .put("complaints", complaints);
  }

  private static String millis(Duration duration) {
    return duration.toMillis() + " ms";
  }
}
