package io.roster.node.quorum.internal.protocol;

/** How far a node is on its way to the voters' log. Nodes send the ordinal. */
public enum HandoverStage {
  /** It has voters, and has just started. It decides nothing. */
  EMPTY,
  DEFAULT_MODE,
  /** It knows that the log is in use, and has nothing to import. It decides nothing. */
  AWAITS_LOG,
  /** It has stopped the default mode, and imports its own claims and leases. */
  IMPORTS_OWN,
  /** It imports the leases whose hosts have not done so. */
  IMPORTS_ORPHANS,
  IMPORTED,
  ON_LOG;

  public boolean hasNothingToImport() {
    return this == EMPTY || this == AWAITS_LOG;
  }

  public boolean isBefore(HandoverStage other) {
    return compareTo(other) < 0;
  }
}
