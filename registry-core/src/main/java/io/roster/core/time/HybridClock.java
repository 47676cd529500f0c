package io.roster.core.time;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A hybrid logical clock: Unix milliseconds in the upper 48 bits, a counter in the lower 16.
 * Thread-safe.
 *
 * @see <a href="https://cse.buffalo.edu/tech-reports/2014-04.pdf">Logical physical clocks</a>
 * @hidden Internal: public only for Roster's own packages.
 */
public final class HybridClock {

  public static final long SKEW_MAX_MILLIS = 60_000;

  private static final int COUNTER_BITS = 16;

  private final LongSupplier wallMillis;
  private final AtomicLong last = new AtomicLong();

  public HybridClock(LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
  }

  public static HybridClock system() {
    return new HybridClock(System::currentTimeMillis);
  }

  /** Returns a timestamp later than all that were returned or observed before. */
  public long next() {
    long wall = wallMillis.getAsLong() << COUNTER_BITS;
    return last.updateAndGet(previous -> Math.max(wall, previous + 1));
  }

  /** Advances to another node's timestamp, unless it is over {@link #SKEW_MAX_MILLIS} ahead. */
  public void observe(long hybridTime) {
    if (hybridTime <= last.get()) {
      return;
    }
    long believable = (wallMillis.getAsLong() + SKEW_MAX_MILLIS) << COUNTER_BITS;
    if (hybridTime <= believable) {
      last.accumulateAndGet(hybridTime, Math::max);
    }
  }

  /** The first timestamp of a Unix millisecond. */
  public static long ofMillis(long millis) {
    return millis << COUNTER_BITS;
  }

  /** Extracts the Unix milliseconds. */
  public static long millis(long hybridTime) {
    return hybridTime >>> COUNTER_BITS;
  }
}
