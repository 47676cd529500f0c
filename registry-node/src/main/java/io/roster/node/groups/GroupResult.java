package io.roster.node.groups;

/** The outcome of joining or leaving a group or a topic. */
public enum GroupResult {
  OK,
  /** The process belongs to another node. */
  NOT_LOCAL,
  /** The joining process has exited. */
  NOT_ALIVE,
  /** The leaving process is not a member. */
  NOT_JOINED
}
