package io.roster.core.internal.holder;

import io.roster.core.time.Ticker;
import java.time.Duration;

/**
 * How often code checks that it still has its lock. Such code can notice a loss only at its next
 * check, so it gets that time before it counts as a zombie. Thread-safe.
 */
public final class CheckPace {
  static final Duration GAP_MAX = Duration.ofSeconds(10);

  private static final long UNKNOWN = -1;

  private final Ticker ticker;

  // Threads that check at once can only make the gap a little longer or shorter.
  private volatile boolean hasChecked;
  private volatile long checkedNanos;
  private volatile long gapNanos = UNKNOWN;

  public CheckPace(Ticker ticker) {
    this.ticker = ticker;
  }

  /** The code has found that it still has its lock. */
  public void checked() {
    long now = ticker.nowNanos();
    if (hasChecked && now - checkedNanos > gapNanos) {
      gapNanos = now - checkedNanos;
    }
    checkedNanos = now;
    hasChecked = true;
  }

  /** The longest time between two checks, up to a limit. After a single check, that limit. */
  Duration gap() {
    long gap = gapNanos;
    if (gap == UNKNOWN) {
      return hasChecked ? GAP_MAX : Duration.ZERO;
    }
    return Duration.ofNanos(Math.min(gap, GAP_MAX.toNanos()));
  }
}
