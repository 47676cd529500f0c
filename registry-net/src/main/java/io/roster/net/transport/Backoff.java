package io.roster.net.transport;

import io.roster.core.internal.pace.Doubling;
import java.time.Duration;

/**
 * Exponential backoff.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class Backoff {

  private Backoff() {}

  /** Returns {@link #bound} minus up to half as jitter. {@code random} is between 0 and 1. */
  public static Duration pause(Duration min, Duration max, int failures, double random) {
    return Duration.ofNanos((long) (bound(min, max, failures).toNanos() * (0.5 + random / 2)));
  }

  /** Doubles {@code min} for each failure, up to {@code max}. */
  public static Duration bound(Duration min, Duration max, int failures) {
    return Duration.ofNanos(Doubling.delay(min.toNanos(), max.toNanos(), failures));
  }
}
