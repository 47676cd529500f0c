package io.roster.node.groups;

/** The outcome of joining or leaving a group or a topic. */
public enum GroupResult {
  /** It is done. */
  OK,
  /** The process belongs to another node. */
  NOT_LOCAL,
  /** The process that was to join has ended. */
  NOT_ALIVE,
  /** The process that was to leave is not a member. */
  NOT_JOINED
}
