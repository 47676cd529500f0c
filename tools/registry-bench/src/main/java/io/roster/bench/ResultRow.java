package io.roster.bench;

import org.jspecify.annotations.Nullable;

/** One row of the results. Missing values are null. A ratio above 1 means that Roster is better. */
public record ResultRow(
    String work,
    String unit,
    @Nullable Double ours,
    @Nullable String peer,
    @Nullable Double theirs,
    @Nullable Double ratio,
    Threshold goal,
    @Nullable Boolean met) {

  static ResultRow of(
      Workload work,
      Workload.Comparison comparison,
      @Nullable Double ours,
      @Nullable Double theirs) {
    Peer peer = comparison.peer();
    Double ratio = ours == null || theirs == null ? null : work.unit().ratio(ours, theirs);
    ratio = ratio != null && Double.isFinite(ratio) ? ratio : null; // JSON has no infinity
    return new ResultRow(
        work.title(),
        work.unit().symbol(),
        ours,
        peer == null ? null : peer.title(),
        theirs,
        ratio,
        comparison.goal(),
        comparison.goal().isMet(ours, ratio));
  }
}
