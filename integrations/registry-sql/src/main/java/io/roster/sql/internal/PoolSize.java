package io.roster.sql.internal;

import java.time.Duration;

/**
 * How many connections a pool may have: enough to keep each busy for at most a quarter of the time,
 * and one more whenever calls have waited for long. Not thread-safe.
 */
final class PoolSize {

  private static final long PERIOD_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long WAITS_NANOS_MAX = Duration.ofMillis(100).toNanos();
  private static final int HEADROOM = 4;

  private final int max;
  private int size = 1;
  private long sinceNanos;
  private long waitedNanos;
  private long usedNanos;

  PoolSize(int max, long nowNanos) {
    this.max = max;
    sinceNanos = nowNanos;
  }

  /** A call has waited while all connections were in use. */
  int afterWait(long startNanos, long nowNanos) {
    waitedNanos += nowNanos - startNanos;
    if (waitedNanos >= WAITS_NANOS_MAX) {
      resize(size + 1L, nowNanos);
    }
    return size;
  }

  /** A call has ended. */
  int afterUse(long startNanos, long nowNanos) {
    usedNanos += nowNanos - startNanos;
    long period = nowNanos - sinceNanos;
    if (period >= PERIOD_NANOS) {
      resize(Math.ceilDiv(HEADROOM * usedNanos, period), nowNanos);
    }
    return size;
  }

  private void resize(long wanted, long nowNanos) {
    size = Math.clamp(wanted, 1, max);
    sinceNanos = nowNanos;
    waitedNanos = 0;
    usedNanos = 0;
  }
}
