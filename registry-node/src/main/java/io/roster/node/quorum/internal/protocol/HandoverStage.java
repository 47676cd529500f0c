package io.roster.node.quorum.internal.protocol;

/**
 * How far a node is on its way to the voters' log. Nodes send the ordinal.
 *
 * <p>The log is in use if a node is past {@link #DEFAULT_MODE}, or a voter has a batch on its disk.
 * An {@link #EMPTY} node that learns this awaits all imports, and then skips to {@link #ON_LOG}. A
 * voter with the quorum also skips there if no node has anything to import. Otherwise the node
 * joins those in the default mode, but serves only while most voters report an unused log.
 */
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
