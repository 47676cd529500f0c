package io.roster.net.internal.entry;

import java.time.Duration;

/**
 * When one client may get an offer of another node. A client that stays is asked ever less often,
 * because it may refuse all offers or reach no other node. Confined to the part {@code clients}.
 */
final class ClientOffers {
  private static final long PAUSE_MIN_NANOS = Duration.ofSeconds(8).toNanos();
  private static final long PAUSE_MAX_NANOS = Duration.ofMinutes(5).toNanos();

  /** A client that has moved keeps its old connection until a wait for a lock has its reply. */
  private static final long LINGER_NANOS = Duration.ofSeconds(12).toNanos();

  private long dueNanos;
  private long goneUntilNanos;

  /** Zero before the first offer. */
  private long pauseNanos;

  ClientOffers(long nowNanos) {
    dueNanos = nowNanos;
    goneUntilNanos = nowNanos;
  }

  boolean isDue(long nowNanos) {
    return nowNanos - dueNanos >= 0;
  }

  long dueNanos() {
    return dueNanos;
  }

  void onOffer(long nowNanos) {
    pauseNanos = Math.clamp(2 * pauseNanos, PAUSE_MIN_NANOS, PAUSE_MAX_NANOS);
    dueNanos = nowNanos + pauseNanos;
  }

  /** That is the last step of a move. Only the node that the client leaves has made an offer. */
  void onSynced(long nowNanos) {
    if (pauseNanos > 0) {
      goneUntilNanos = nowNanos + LINGER_NANOS;
    }
  }

  /** Whether the client probably counts for another node. */
  boolean hasLeft(long nowNanos) {
    return nowNanos - goneUntilNanos < 0;
  }
}
