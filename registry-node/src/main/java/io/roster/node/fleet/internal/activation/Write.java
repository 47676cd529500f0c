package io.roster.node.fleet.internal.activation;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.store.Change;
import org.jspecify.annotations.Nullable;

/**
 * The state of an activation's one write, and its transitions.
 *
 * <pre>{@code
 *                    +------------- output has left --------------+
 *                    v                                            |
 * UNREAD -------->  IDLE <------> IN_FLIGHT ---- commit ----> RELEASING ----> DELETED
 *          load          fenced    |     |                        ^
 *                                  |     | result unknown         |
 *                       shard lost |     v                        |
 *                                  |  UNCERTAIN ---- commit ------+
 *                                  v     | shard lost
 *                              ABANDONED <
 * }</pre>
 *
 * <p>The calls of an {@code ABANDONED} write fail as <i>may have run</i>. Messages that certainly
 * left no trace in the store go to the next owner; {@code ExitMessages} decides that. An id that is
 * deleted after an uncertain write leaves a row without a state, which stops a late copy of that
 * write.
 *
 * @param attempt the latest write; null if its result leaves nothing to remember
 */
record Write(Phase phase, @Nullable Attempt attempt) {
  static final Write UNREAD = new Write(Phase.UNREAD, null);
  private static final Write IDLE = new Write(Phase.IDLE, null);
  private static final Write DELETED = new Write(Phase.DELETED, null);

  enum Phase {
    /** The row's version is not known, so nothing can be written. */
    UNREAD,
    IDLE,
    IN_FLIGHT,
    /** It is being repeated, and an earlier attempt may have been stored. */
    UNCERTAIN,
    /** It is stored, and its output is leaving. No exit may overtake that. */
    RELEASING,
    /** The worker is deleted. Nothing follows. */
    DELETED,
    /** It may have been stored, so its messages must not run again. Nothing follows. */
    ABANDONED
  }

  /**
   * @param steps how many steps of the worker it covers
   * @param deletes whether it removes the row, or replaces it with its remains
   */
  record Attempt(Change change, Snapshot row, long steps, boolean deletes) {
    boolean changesRow() {
      return change.kind() != Change.Kind.CONFIRM;
    }
  }

  Write loaded() {
    require(phase == Phase.UNREAD || phase == Phase.IDLE);
    return IDLE;
  }

  /** Begins a write, or replaces one that has failed. */
  Write sent(Attempt next) {
    require(phase == Phase.IDLE || isAwaited());
    return new Write(phase == Phase.IDLE ? Phase.IN_FLIGHT : phase, next);
  }

  /** The attempt has failed in a way that leaves its result open. */
  Write doubted() {
    require(isAwaited());
    Attempt last = last();
    return new Write(
        Phase.UNCERTAIN, new Attempt(last.change.repeated(), last.row, last.steps, last.deletes));
  }

  Write committed() {
    require(isAwaited());
    return new Write(Phase.RELEASING, attempt);
  }

  Write released() {
    require(phase == Phase.RELEASING);
    return last().deletes ? DELETED : IDLE;
  }

  /** The attempt has changed nothing, and is not repeated. */
  Write rejected() {
    require(isAwaited());
    return phase == Phase.UNCERTAIN ? abandoned() : IDLE;
  }

  /** Stops waiting for the result. */
  Write abandoned() {
    require(isAwaited());
    return last().changesRow() ? new Write(Phase.ABANDONED, attempt) : IDLE;
  }

  private void require(boolean isAllowed) {
    checkState(isAllowed, "invariant: no such transition from a write that is %s", phase);
  }

  Attempt last() {
    return requireNonNull(attempt);
  }

  /** Whether the store has yet to reply. */
  boolean isAwaited() {
    return phase == Phase.IN_FLIGHT || phase == Phase.UNCERTAIN;
  }

  boolean isRunning() {
    return isAwaited() || phase == Phase.RELEASING;
  }

  boolean hasDeleted() {
    return phase == Phase.DELETED || (phase == Phase.RELEASING && last().deletes);
  }
}
