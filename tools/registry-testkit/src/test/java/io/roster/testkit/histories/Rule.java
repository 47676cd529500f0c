package io.roster.testkit.histories;

/** What {@link NameChecker} demands of a history. */
public enum Rule {
  /** A node that has reported a registration as gone shows it again only if it is still held. */
  DEAD_STAY_DEAD,

  /**
   * After an exit signal or a {@code Down}, nothing on that node returns the pid or acts for it.
   */
  NOTHING_AFTER_AN_EXIT,

  /**
   * No node shows a process of its own earlier run, or of a peer that it knows to have restarted.
   */
  NO_EARLIER_RUN,

  /** Once the cluster has settled, no node shows what has ended or is out of its reach. */
  NOTHING_STALE,

  /** A shown owner has asked for the name, and was not refused. */
  NOTHING_INVENTED,

  /** The calls of one thread on one name apply in their order. */
  CALLS_IN_ORDER,

  /** A living owner keeps its name, and all nodes that work with it show that. */
  ONE_OWNER,

  /** Each event continues the one before, and the last agrees with lookups. */
  EVENTS_FOLLOW_LOOKUPS,

  /** A later owner has a higher token. */
  TOKENS_GROW,

  /** An owner has learned the current token of its registration, without polling. */
  OWNER_KNOWS_ITS_TOKEN
}
