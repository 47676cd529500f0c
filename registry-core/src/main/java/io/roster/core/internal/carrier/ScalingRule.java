package io.roster.core.internal.carrier;

import java.time.Duration;

/**
 * Decides the number of carriers. Doubles it when a probe task cannot run because all carriers are
 * busy, and resets it after a quiet period.
 *
 * <p>Virtual threads are not preempted, but the operating system preempts carriers. Starting with
 * more carriers would make calls several times slower on a busy machine. There are at most eight
 * times the initial number, so more CPU-bound handlers than that still starve other processes. A
 * late check is ignored, because it means that the machine is overloaded.
 *
 * @param quiet the number of consecutive checks in which the probe had run
 */
record ScalingRule(int min, int max, int current, int quiet) {

  static final int QUIET_CHECKS = 80;

  static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

  private static final Duration LATE_AFTER = CHECK_INTERVAL.multipliedBy(4);

  private static final int MAX_FACTOR = 8;

  enum Check {
    PROMPT,
    WAITING,
    /** The check itself was late: the machine is overloaded and more carriers would not help. */
    LATE;

    static Check of(long nanosSinceLast, boolean hasRun) {
      if (nanosSinceLast > LATE_AFTER.toNanos()) {
        return LATE;
      }
      return hasRun ? PROMPT : WAITING;
    }
  }

  static ScalingRule of(int min) {
    return new ScalingRule(min, min * MAX_FACTOR, min, 0);
  }

  boolean isAtMinimum() {
    return current == min;
  }

  /** {@code found} is the actual number of carriers, which other code may have changed. */
  ScalingRule after(Check check, int found) {
    return switch (check) {
      case WAITING -> new ScalingRule(min, max, Math.min(max, Math.max(found, 1) * 2), 0);
      case PROMPT ->
          quiet + 1 < QUIET_CHECKS
              ? new ScalingRule(min, max, found, quiet + 1)
              : new ScalingRule(min, max, min, 0);
      case LATE -> new ScalingRule(min, max, found, quiet);
    };
  }
}
