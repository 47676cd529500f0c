package io.roster.core.internal.pace;

import io.roster.core.time.Ticker;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects the pauses of a thread from its late timers, so that they do not count against peers.
 * Each thread needs its own, because a blocked disk can stop only one of them.
 */
public final class PauseDetector {
  private final long toleranceNanos;
  private long pausedNanos;

  public PauseDetector(long toleranceNanos) {
    this.toleranceNanos = toleranceNanos;
  }

  /** Zero for a timer that is not due yet. {@link Long#MAX_VALUE} is never due. */
  public static long lateness(long dueNanos, long nowNanos) {
    return dueNanos == Long.MAX_VALUE ? 0 : Math.max(0, nowNanos - dueNanos);
  }

  /** Returns the timer's lateness if it exceeds the tolerance, or else zero. */
  public long detect(long dueNanos, long nowNanos) {
    long late = lateness(dueNanos, nowNanos);
    long pause = late > toleranceNanos ? late : 0;
    pausedNanos += pause;
    return pause;
  }

  /** The sum of the detected pauses. */
  public long pausedNanos() {
    return pausedNanos;
  }

  /**
   * A clock for one thread that starts at zero, and advances by at most {@code gapNanos} between
   * two readings. After a pause, the thread reads its messages before it finds a peer silent.
   */
  public static Ticker awakeClock(Ticker base, long gapNanos) {
    var pauses = new PauseDetector(0);
    long startNanos = base.nowNanos();
    var readNanos = new AtomicLong(startNanos);
    return () -> {
      long now = base.nowNanos();
      var unused = pauses.detect(readNanos.getAndSet(now) + gapNanos, now);
      return now - startNanos - pauses.pausedNanos;
    };
  }

  /** For a thread that reads the clock several times in 200 ms. */
  public static Ticker awakeClock(Ticker base) {
    return awakeClock(base, 200_000_000L);
  }
}
