package io.roster.node.hazelcast.internal;

/** The keys under which a member tells the others who it is and what it can do. */
public final class MemberAttributes {
  /** The member attribute that holds the node id. */
  public static final String NODE = "roster.node";

  /** Released members wait for the backups of names only if all members have it. */
  public static final String REPLICATES = "roster.replicates";

  /** Members without it run an older version that has no {@code NameWrites}. */
  public static final String NAME_WRITES = "roster.name-writes";

  /** Released members send a write with several ranges only if all members have it. */
  public static final String RANGES = "roster.ranges";

  /**
   * The bytes that a member can spare for the states of workers. Members without it run an older
   * version that has no {@code CopyService}.
   */
  public static final String SHARDS = "roster.shards";

  /** Members without it run an older version that ignores the floor of dropped tombstones. */
  public static final String FLOOR = "roster.floor";

  private MemberAttributes() {}
}
