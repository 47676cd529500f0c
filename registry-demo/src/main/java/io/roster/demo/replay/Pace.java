package io.roster.demo.replay;

import java.time.Duration;

/**
 * Throttles the replay during a cluster change, so that traffic lasts until the change ends (ADR
 * 72).
 *
 * @param spread how long the remaining posts should last at the current rate
 */
public record Pace(Duration spread) {

  private static final Duration GAP_MAX = Duration.ofMillis(500);

  /** The delay before the next post, if {@code left} posts remain in this third of the input. */
  public Duration gap(boolean changing, int left) {
    if (!changing) {
      return Duration.ZERO;
    }
    var gap = spread.dividedBy(Math.max(1, left));
    return gap.compareTo(GAP_MAX) < 0 ? gap : GAP_MAX;
  }
}
