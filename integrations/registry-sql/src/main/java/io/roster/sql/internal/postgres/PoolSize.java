package io.roster.sql.internal.postgres;

import java.time.Duration;

/**
 * How many connections a pool may have: enough to keep each busy for at most a quarter of the time,
 * and one more whenever calls have waited for long. Not thread-safe.
 */
final class PoolSize {

  private static final long PERIOD_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long WAITS_NANOS_MAX = Duration.ofMillis(100).toNanos();
  private static final long WAIT_NANOS_MAX = Duration.ofMillis(20).toNanos();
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
    if (waitedNanos >= WAITS_NANOS_MAX || nowNanos - startNanos >= WAIT_NANOS_MAX) {
      resize(size + 1L, nowNanos);
    }
    return size;
  }

  /** A call has ended. The pool shrinks only after the last one, because the others may be long. */
  int afterUse(long startNanos, long nowNanos, boolean isLast) {
    usedNanos += nowNanos - startNanos;
    long period = nowNanos - sinceNanos;
    long wanted = Math.ceilDiv(HEADROOM * usedNanos, Math.max(1, period));
    if (period >= PERIOD_NANOS && (isLast || wanted >= size)) {
      resize(wanted, nowNanos);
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
