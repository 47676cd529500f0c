package io.roster.net.membership;

/** The state of a member in this node's view. */
public enum MemberState {
  ALIVE,
  /** Failed a probe, and can still refute the suspicion. */
  SUSPECT,
  /** Considered failed. Retried until it is forgotten, by default after a day. */
  DEAD,
  /** Left gracefully. Only a later incarnation can rejoin. */
  LEFT
}
