package io.roster.core.internal.pace;

/** Exponential back-off. */
public final class Doubling {
  /** A delay stops growing after so many doublings, even below its maximum. */
  private static final int TIMES_MAX = 20;

  private Doubling() {}

  /** Doubles {@code first} so many times, up to {@code max}. Both have the unit of the result. */
  public static long delay(long first, long max, int times) {
    long full = first << Math.min(times, TIMES_MAX);
    return full <= 0 ? max : Math.min(full, max);
  }
}
