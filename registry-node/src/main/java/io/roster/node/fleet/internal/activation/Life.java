package io.roster.node.fleet.internal.activation;

import static com.google.common.base.Preconditions.checkState;

/**
 * The life of an {@link Activation}, and its transitions.
 *
 * <p>Any state above the dotted line can go to {@code ENDING}, after a passivation, a move, a stop,
 * a failed start, a kill or the loss of the shard.
 *
 * <pre>{@code
 *               UNREACHABLE               the store has lost the state
 *                  ^   |
 *                  |   v         handler throws
 * LOADING ------> STARTING ------> SERVING <------> RESTARTING
 *                  |   ^
 *                  v   | a message
 *                 DORMANT                 deleted or expiring: only its mail goes on
 * . . . . . . . . . . . . . . . . . . . . . . . . . . . . . . . . .
 * ENDING -------> EXITING -------> EXITED --------> GONE
 *   |  last write done   terminate   ^   no write in flight
 *   +------------- killed -----------+
 * }</pre>
 */
public enum Life {
  /** It waits for its row. */
  LOADING,
  /** The user's factory, {@code init} or {@code onStart} runs. */
  STARTING,
  /** The store has lost its state. It refuses all messages, and loads its row again. */
  UNREACHABLE,
  /** It has no server, because it is deleted or about to expire. Its mail goes on. */
  DORMANT,
  SERVING,
  /** A handler has thrown. The next process starts the server with the last good state. */
  RESTARTING,
  /** It handles nothing more, and waits for its last write. {@link Ending} has the reason. */
  ENDING,
  /** Its process passes on its messages, and runs {@code terminate}. */
  EXITING,
  /** Its process has exited. After a kill, a write can still be due or in flight. */
  EXITED,
  /** It has left its shard, where the worker's next activation may begin. */
  GONE;

  /** Returns {@code next}, or throws if it cannot follow. */
  Life to(Life next) {
    boolean mayFollow =
        switch (next) {
          case LOADING -> false;
          case STARTING -> this == LOADING || this == UNREACHABLE || this == DORMANT;
          case UNREACHABLE, DORMANT -> this == STARTING;
          case SERVING -> this == STARTING || this == RESTARTING;
          case RESTARTING -> this == SERVING;
          case ENDING -> !isOver();
          case EXITING -> this == ENDING;
          case EXITED -> this == ENDING || this == EXITING;
          case GONE -> this == EXITED;
        };
    checkState(mayFollow, "invariant: %s does not follow %s", next, this);
    return next;
  }

  /** Whether it has its state and mail, and takes steps. */
  boolean isActive() {
    return this == DORMANT || this == SERVING || this == RESTARTING;
  }

  boolean isOver() {
    return compareTo(ENDING) >= 0;
  }

  boolean hasExited() {
    return compareTo(EXITED) >= 0;
  }
}
