package io.roster.net.wire;

/**
 * What each version of the nodes adds. Links, gossip, Hazelcast and the voters' log all count by
 * this list, so code asks {@link #isIn} with the version of the node that must understand it.
 *
 * <ul>
 *   <li>A link has the highest version that both of its ends support. The handshake calls it the
 *       protocol.
 *   <li>A member states its version in gossip, and to Hazelcast's other members.
 *   <li>The voters' log has a version of its own, which only a command raises. A new command, field
 *       or effect of the log must ask that one, because each voter must decide the same.
 * </ul>
 *
 * <p>A released version never gains a feature.
 */
public enum ClusterFeature {
  /** Links through a relay, and calls that carry their monitor. Release 1. */
  RELAYS(2),

  /** The memory store keeps workers in shards. Release 2. */
  SHARDED_MEMORY_STORE(3),

  /** Hazelcast's members accept the writes of names in batches. */
  BATCHED_NAME_WRITES(3),

  /** Leases, which end with their node. Release 3. */
  LEASES(4),

  /** Version 3 of the SQL schema. */
  SQL_SCHEMA_3(4),

  /** A node tells a shard's owner which of its workers are due. */
  DUE_WORKERS(4),

  /** Leases outlive their node. */
  REPLICATED_LEASES(5),

  /** Watchers are notified of changed metadata. Release 4. */
  METADATA_UPDATES(6),

  /** Nodes announce who waits for a name, so that waiters take turns. Release 5. */
  WAITING_LINES(7),

  /** Probes for sick nodes. */
  HEALTH_PROBES(7),

  /** A lease's record can travel without its names. */
  LEASE_HEADS(7),

  /** Hazelcast's members respect the lowest epoch that dropped tombstones leave behind. */
  TOMBSTONE_FLOOR(7),

  /** The voters keep the registry in a Raft log. Release 6. */
  VOTERS_LOG(8),

  /** A node outside Hazelcast uses the memory store through another node. */
  STORE_GUESTS(8),

  /** A lease is renewed while it has no host. */
  RENEWALS_WITHOUT_HOST(8),

  /** A request finds a worker without creating it. */
  FIND_WORKER(8),

  /** Nodes ask each other about owners that may have ended, and report exits outside the log. */
  OWNER_CHECKS(9),

  /** Nodes echo probes on each lane, and offer clients a node that has fewer. */
  CLIENT_REBALANCING(9),
  /** Nodes tell voters of a newer log or list, and polls for a quorum lease name their list. */
  LIST_OF_VOTERS(9),

  /** A node with voters runs Hazelcast only if a member needs it, and says when it does. */
  OPTIONAL_HAZELCAST(9),

  /** The voters' log records its version. */
  LOG_VERSION(9),

  /** A failure has a code for its cause, so that no receiver has to match its text. */
  FAILURE_CODES(10);

  /** The version of the last release. Older nodes and clients are refused. */
  public static final int OLDEST = 9;

  /** What an operator does about a node or client below {@link #OLDEST}. */
  public static final String REMEDY =
      "A node or client of an older release than 7 must be upgraded to release 7 (commit f5428118) first";

  /** The version of this build. */
  public static final int NEWEST = values()[values().length - 1].since;

  private final int since;

  ClusterFeature(int since) {
    this.since = since;
  }

  /** The first version that has this feature. */
  public int since() {
    return since;
  }

  public boolean isIn(int version) {
    return version >= since;
  }
}
