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
 * <p>Blocked carriers need no core, so they come on top of both bounds, up to {@link #BLOCKED_MAX}.
 *
 * @param quiet the number of consecutive checks in which the probe had run
 */
record ScalingRule(int min, int max, int current, int quiet) {

  static final int QUIET_CHECKS = 80;

  static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

  static final int BLOCKED_MAX = 4_096;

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

  /**
   * Returns the rule after a check.
   *
   * @param found the actual number of carriers, which other code may have changed
   * @param blocked how many of them are blocked; while tasks wait, as many more are expected
   */
  ScalingRule after(Check check, int found, int blocked) {
    return switch (check) {
      case WAITING -> {
        int limit = max + Math.min(2 * blocked, BLOCKED_MAX);
        yield new ScalingRule(min, max, Math.min(limit, Math.max(found, 1) * 2), 0);
      }
      case PROMPT ->
          quiet + 1 < QUIET_CHECKS
              ? new ScalingRule(min, max, found, quiet + 1)
              : new ScalingRule(min, max, min + Math.min(blocked, BLOCKED_MAX), 0);
      case LATE -> new ScalingRule(min, max, found, quiet);
    };
  }
}
