package io.roster.testkit.drill.internal.fleet;

import io.roster.testkit.drill.internal.LeaseStage;

/**
 * The result of a {@link FleetDrill}. Record components are JSON keys.
 *
 * @param earlyHeapBytes the live heap of all nodes after the fifth fault
 */
public record FleetVerdict(
    int leases, int faults, int replaced, Harm harm, long earlyHeapBytes, long lastHeapBytes)
    implements LeaseStage.Verdict {
  private static final int HEAP_GROWTH_PERCENT_MAX = 20;

  /** What must not happen to healthy holders. */
  public record Harm(
      int leasesLost, int failedRequests, int staleTokens, int falseAbsences, int wrongWatches) {
    static final Harm NONE = new Harm(0, 0, 0, 0, 0);
  }

  @Override
  public boolean isPass() {
    return harm.equals(Harm.NONE)
        && lastHeapBytes * 100 <= earlyHeapBytes * (100 + HEAP_GROWTH_PERCENT_MAX);
  }

  @Override
  public String summary() {
    return ("%d leases through %d faults, %d replaced on purpose%n"
            + "%d lost, %d failed requests, %d stale tokens, %d false absences, %d wrong watches%n"
            + "live heap of all nodes: %d MB after the fifth fault, %d MB after the last;"
            + " it may grow by %d %%")
        .formatted(
            leases,
            faults,
            replaced,
            harm.leasesLost(),
            harm.failedRequests(),
            harm.staleTokens(),
            harm.falseAbsences(),
            harm.wrongWatches(),
            earlyHeapBytes >> 20,
            lastHeapBytes >> 20,
            HEAP_GROWTH_PERCENT_MAX);
  }
}
