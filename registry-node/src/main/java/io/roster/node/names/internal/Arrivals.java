package io.roster.node.names.internal;

/**
 * Delays conflicts while the sides of a heal arrive, so that the best claim of all sides wins, and
 * not the better one of the first two.
 */
final class Arrivals {
  /** How long after a new member gossip may still report the others of the same heal. */
  private static final long GOSSIP_NANOS = 300_000_000L;

  private static final long WAIT_NANOS_MAX = 2_000_000_000L;

  /** The limit while large snapshots are arriving. */
  private static final long BUSY_WAIT_NANOS_MAX = 8_000_000_000L;

  private final TableState state;
  private boolean isWaiting;
  private long startNanos;
  private long memberNanos;

  Arrivals(TableState state) {
    this.state = state;
    memberNanos = state.nowNanos - GOSSIP_NANOS;
  }

  void memberUp() {
    memberNanos = state.nowNanos;
    begin();
  }

  /** Later arrivals do not move the limit, so a flapping node cannot keep conflicts open. */
  void begin() {
    if (!isWaiting) {
      isWaiting = true;
      startNanos = state.nowNanos;
    }
  }

  boolean isWaiting() {
    return isWaiting;
  }

  /** Returns whether this call has ended the wait. The limit counts from the first conflict. */
  boolean endIfDue(boolean delaysConflicts) {
    if (!delaysConflicts) {
      startNanos = state.nowNanos;
    }
    boolean isDue = isWaiting && (isAtLimit() || haveAllArrived());
    isWaiting &= !isDue;
    return isDue;
  }

  private boolean isAtLimit() {
    return state.nowNanos - startNanos >= (state.isBusy() ? BUSY_WAIT_NANOS_MAX : WAIT_NANOS_MAX);
  }

  private boolean haveAllArrived() {
    return state.nowNanos - memberNanos >= GOSSIP_NANOS
        && state.peers.linksMatchMembers()
        && state.peers.areCurrent();
  }
}
