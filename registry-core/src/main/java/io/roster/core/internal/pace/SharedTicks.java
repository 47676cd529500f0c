package io.roster.core.internal.pace;

import io.roster.core.time.Ticker;
import java.time.Duration;

/**
 * Puts periodic work on the multiples of its period, so that the parts of an idle node work at the
 * same moments. Waking a processor that has gone to sleep costs more than such work.
 */
public final class SharedTicks {

  private SharedTicks() {}

  /**
   * The time of the next tick. It is at most a period away, so nothing is noticed later, and at
   * least half a period, so a late tick causes no burst.
   */
  public static long next(long nowNanos, long periodNanos) {
    return nowNanos + Math.max(periodNanos - Math.floorMod(nowNanos, periodNanos), periodNanos / 2);
  }

  /** The delay until the {@link #next} tick. */
  public static Duration delay(Ticker clock, Duration period) {
    long now = clock.nowNanos();
    return Duration.ofNanos(next(now, period.toNanos()) - now);
  }
}
