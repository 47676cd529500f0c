package io.roster.core.internal.scheduler;

import io.roster.core.process.StartOptions;
import java.time.Duration;

/** Deadlines as {@link System#nanoTime} values. */
public final class Deadlines {

  public static final long NEVER = Long.MAX_VALUE;

  private Deadlines() {}

  public static long saturatedNanos(Duration timeout) {
    return timeout.compareTo(StartOptions.UNLIMITED) >= 0 ? Long.MAX_VALUE : timeout.toNanos();
  }

  public static long after(long nanos) {
    if (nanos == Long.MAX_VALUE) {
      return NEVER;
    }
    long deadline = System.nanoTime() + nanos;
    return deadline == NEVER ? NEVER - 1 : deadline;
  }

  public static boolean hasPassed(long deadline) {
    return deadline != NEVER && deadline - System.nanoTime() <= 0;
  }
}
