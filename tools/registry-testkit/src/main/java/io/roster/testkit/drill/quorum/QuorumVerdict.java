package io.roster.testkit.drill.quorum;

import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.Numbers;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/** The result of a drill with a quorum. The command's help explains the components. */
public record QuorumVerdict(
    int nodes,
    int voters,
    int majorityNodes,
    int owners,
    int overlaps,
    int pausedOverlaps,
    int staleTokens,
    long majorityGrants,
    long minorityRefusals,
    long minorityLost,
    long majorityLost,
    OptionalLong marginMs,
    OptionalLong refusalMs,
    OptionalLong settleMs,
    OptionalLong healMs,
    OptionalLong stallMs,
    List<String> complaints) {

  public boolean isPass() {
    return complaints.isEmpty();
  }

  public String toJson() {
    return new JsonLine()
        .put("verdict", isPass() ? "pass" : "fail")
        .put("nodes", nodes)
        .put("voters", voters)
        .put("majorityNodes", majorityNodes)
        .put("owners", owners)
        .put("overlaps", overlaps)
        .put("pausedOverlaps", pausedOverlaps)
        .put("staleTokens", staleTokens)
        .put("majorityGrants", majorityGrants)
        .put("minorityRefusals", minorityRefusals)
        .put("minorityLost", minorityLost)
        .put("majorityLost", majorityLost)
        .put("marginMs", marginMs)
        .put("refusalMs", refusalMs)
        .put("settleMs", settleMs)
        .put("healMs", healMs)
        .put("stallMs", stallMs)
        .toString();
  }

  public String summary() {
    return String.format(
        Locale.ROOT,
        """
        %d owners of names, locks and workers: %d overlaps, %d more due to a pause, %d stale tokens
        %d of %d nodes with the majority: %d new names and locks granted, %d owners stopped
        %d of %d nodes without it: %d requests refused, %d owners stopped
        shortest time from a stopped owner to the next: %s, slowest refusal: %s
        settled after the cut: %s, recovered after the heal: %s, longest stall of a node: %s""",
        owners,
        overlaps,
        pausedOverlaps,
        staleTokens,
        majorityNodes,
        nodes,
        majorityGrants,
        majorityLost,
        nodes - majorityNodes,
        nodes,
        minorityRefusals,
        minorityLost,
        Numbers.millis(marginMs),
        Numbers.millis(refusalMs),
        Numbers.millis(settleMs),
        Numbers.millis(healMs),
        Numbers.millis(stallMs));
  }
}
