package io.roster.core.internal.budget;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Delays handlers while large output keeps arriving on an overdrawn budget. Output cannot be
 * refused, and its size is unknown before its handler has run. Thread-safe.
 */
public final class OutputPace {
  public static final int LARGE_BYTES = 64 << 10;

  /** The time in which an overdrawn node may produce output of the size of its budget. */
  private static final double BUDGET_NANOS = 4e9;

  private static final long POLL_NANOS = Duration.ofMillis(5).toNanos();

  private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  private final ByteBudget budget;
  private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());

  public OutputPace(ByteBudget budget) {
    this.budget = budget;
  }

  public void onLargeOutput(long bytes) {
    if (budget.exceeds(1)) {
      long now = System.nanoTime();
      long pause = (long) (BUDGET_NANOS * bytes / budget.limitBytes());
      dueNanos.updateAndGet(due -> now + Math.min(PAUSE_NANOS_MAX, Math.max(0, due - now) + pause));
    }
  }

  /** Blocks before a handler. Workers that have never had large output go first. */
  public void await(boolean hasHadLargeOutput) {
    while (isPaused(hasHadLargeOutput, System::nanoTime)
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  boolean isPaused(boolean hasHadLargeOutput, LongSupplier nowNanos) {
    return budget.exceeds(1)
        && nowNanos.getAsLong() - dueNanos.get() < (hasHadLargeOutput ? POLL_NANOS : 0);
  }
}
