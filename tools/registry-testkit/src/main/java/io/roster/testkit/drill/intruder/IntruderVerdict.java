package io.roster.testkit.drill.intruder;

import io.roster.testkit.report.JsonLine;
import java.util.List;
import java.util.Locale;

/**
 * The result of an intruder drill.
 *
 * @param heapGrowthMb the largest growth of any node's live heap
 * @param complaints the problems of the cluster after the attacks
 */
public record IntruderVerdict(
    List<Attempted> attempts, double heapGrowthMb, Calls calls, List<String> complaints) {

  /** Growth below this limit counts as noise. */
  private static final double HEAP_GROWTH_MAX_MB = 16;

  public record Attempted(String port, String what, boolean refused, String outcome) {}

  /** The calls of the legitimate client. */
  public record Calls(long made, long failed) {}

  public boolean isPass() {
    return refused() == attempts.size()
        && calls.made() > 0
        && calls.failed() == 0
        && heapGrowthMb < HEAP_GROWTH_MAX_MB
        && complaints.isEmpty();
  }

  private long refused() {
    return attempts.stream().filter(Attempted::refused).count();
  }

  public String summary() {
    return String.format(
        Locale.ROOT,
        "%d of %d attacks refused, %d of %d calls failed, live heap grew by %.1f MB at most",
        refused(),
        attempts.size(),
        calls.failed(),
        calls.made(),
        heapGrowthMb);
  }

  public JsonLine toJson() {
    return new JsonLine()
        .put("ok", isPass())
        .put("attacks", attempts.size())
        .put("refused", refused())
        .put("heapGrowthMb", heapGrowthMb)
        .put("calls", calls.made())
        .put("callsFailed", calls.failed());
  }
}
