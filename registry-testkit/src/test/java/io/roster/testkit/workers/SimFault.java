package io.roster.testkit.workers;

enum SimFault {
  MOVE,
  LEAVE,
  PAUSE,
  CRASH,
  /** A worker is stopped, and started again with other arguments. */
  RESTART,
  /** A worker's process is killed. */
  KILL,
  SPLIT,
  /** The link between two nodes fails. */
  CUT,
  /** Record operations fail or lose their replies, and messages are lost or duplicated. */
  FLAKY,
  /** The store loses the latest write of a record. */
  REVERT,
  /** The store loses a record. */
  LOSE,
  /** A node forgets the owner of a name. */
  FORGET;

  boolean mayDelayWrites() {
    return switch (this) {
      case MOVE, LEAVE, CRASH, KILL, RESTART, FORGET -> false;
      case PAUSE, SPLIT, CUT, FLAKY, REVERT, LOSE -> true;
    };
  }
}
