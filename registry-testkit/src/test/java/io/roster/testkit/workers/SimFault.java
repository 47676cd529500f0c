package io.roster.testkit.workers;

/**
 * Something that goes wrong, or a change that must do no harm.
 *
 * @param kind what
 * @param atMillis when, since the clients began
 * @param forMillis how long
 * @param which the number of a node, or of a worker
 * @param other another node
 */
public record SimFault(Kind kind, int atMillis, int forMillis, int which, int other) {

  /** What can happen. */
  public enum Kind {
    /** A worker moves to another node. */
    MOVE,
    /** A node leaves in an orderly way, and starts again. */
    LEAVE,
    /** A node stands still and goes on. */
    PAUSE,
    /** A node fails and starts again. */
    CRASH,
    /** A worker is stopped, and started again with other arguments. */
    RESTART,
    /** A worker's process is killed. */
    KILL,
    /** The network splits in two. */
    SPLIT,
    /** Two nodes do not reach each other, but all others. */
    CUT,
    /** Operations on records fail, or take effect without an answer; messages are lost. */
    TROUBLE,
    /** The store loses the latest write of a record. */
    REVERT,
    /** The store loses a record. */
    LOSE,
    /** A node forgets who has a name. */
    FORGET;

    /** Whether it neither splits the cluster nor delays writes. */
    boolean isPlain() {
      return switch (this) {
        case MOVE, LEAVE, CRASH, KILL, RESTART, FORGET -> true;
        case PAUSE, SPLIT, CUT, TROUBLE, REVERT, LOSE -> false;
      };
    }
  }
}
