package io.roster.core.internal.holder;

import io.roster.core.time.Ticker;
import java.time.Duration;

/**
 * How often code checks that it still has its lock. Such code can notice a loss only at its next
 * check, so it gets that time before it counts as a zombie. Thread-safe.
 */
public final class CheckPace {
  static final Duration GAP_MAX = Duration.ofSeconds(10);

  private final Ticker ticker;

  // Guarded by this.
  private boolean hasChecked;
  private long checkedNanos;
  private long gapNanos;

  public CheckPace(Ticker ticker) {
    this.ticker = ticker;
  }

  /** The code has found that it still has its lock. */
  public synchronized void checked() {
    long now = ticker.nowNanos();
    gapNanos = hasChecked ? Math.max(gapNanos, now - checkedNanos) : 0;
    checkedNanos = now;
    hasChecked = true;
  }

  /** The longest time between two checks, up to a limit. */
  public synchronized Duration gap() {
    return Duration.ofNanos(Math.min(gapNanos, GAP_MAX.toNanos()));
  }
}
