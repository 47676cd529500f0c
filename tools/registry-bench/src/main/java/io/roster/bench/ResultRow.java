package io.roster.bench;

import org.jspecify.annotations.Nullable;

/**
 * One row of the results. Missing values are null. The ratio compares the medians, and above 1 it
 * means that Roster is better.
 */
public record ResultRow(
    String work,
    String unit,
    @Nullable Rounds ours,
    @Nullable String peer,
    @Nullable Rounds theirs,
    @Nullable Double ratio,
    Threshold goal,
    @Nullable Boolean met) {

  static ResultRow of(
      Workload work,
      Workload.Comparison comparison,
      @Nullable Rounds ours,
      @Nullable Rounds theirs) {
    Peer peer = comparison.peer();
    Double ratio =
        ours == null || theirs == null ? null : work.unit().ratio(ours.median(), theirs.median());
    ratio = ratio != null && Double.isFinite(ratio) ? ratio : null; // JSON has no infinity
    return new ResultRow(
        work.title(),
        work.unit().symbol(),
        ours,
        peer == null ? null : peer.title(),
        theirs,
        ratio,
        comparison.goal(),
        comparison.goal().isMet(ours == null ? null : ours.median(), ratio));
  }
}
