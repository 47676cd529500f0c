package io.roster.net.wire;

/**
 * What this build adds to the version of the last release. Links, gossip, Hazelcast and the voters'
 * log all count by this list, so code asks {@link #isIn} with the version of the node that must
 * understand it.
 *
 * <ul>
 *   <li>A link has the highest version that both of its ends support. The handshake calls it the
 *       protocol.
 *   <li>A member states its version in gossip, and to Hazelcast's other members.
 *   <li>The voters' log has a version of its own, which only a command raises. A new command, field
 *       or effect of the log must ask that one, because each voter must decide the same.
 * </ul>
 *
 * <p>A released version never gains a feature. When a release is recorded, {@link #OLDEST} rises to
 * its version, and its constants go with the code for nodes without them. Only the constants that
 * the log asks stay, because stored entries must keep their effects.
 */
public enum ClusterFeature {
  /** The memory store numbers its eras, and runs exclusive types only on a majority. */
  STORE_ERAS(10),

  /** A failure has a code for its cause, so that no receiver has to match its text. */
  FAILURE_CODES(10),

  /** A letter to a worker can carry the reply address of a client's call that is passed on. */
  LETTER_REPLY_ADDRESS(10),

  /** Nodes without voters keep a majority list. */
  MAJORITY_LIST(10),

  /** In the log, a lease that has lost a name keeps its locks until it expires or is closed. */
  LOCKS_OF_LOST_LEASES(10),

  /** The log grants a lease of over a minute only once all voters have recorded its length. */
  LONG_LEASES(10),

  /** A publication names the process that has published it. */
  PUBLISHERS(10);

  /** The version of the last release. Older nodes and clients are refused. */
  public static final int OLDEST = 9;

  /** What an operator does about a node or client below {@link #OLDEST}. */
  public static final String REMEDY =
      "A node or client of an older release than 7 must be upgraded to release 7 (commit f5428118) first";

  /** The version of this build. */
  public static final int NEWEST = 10;

  private final int since;

  ClusterFeature(int since) {
    this.since = since;
  }

  public boolean isIn(int version) {
    return version >= since;
  }
}
