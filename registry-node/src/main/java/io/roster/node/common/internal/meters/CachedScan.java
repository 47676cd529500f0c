package io.roster.node.common.internal.meters;

import io.roster.core.time.Ticker;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reuses the result of a scan, so that scanning takes a bounded share of one core however many
 * processes or workers there are, and however many readers. Thread-safe.
 */
public final class CachedScan<T> implements Supplier<T> {

  /** A scan that a pause of the JVM has prolonged must not freeze the result. */
  private static final long AGE_NANOS_MAX = 5_000_000_000L;

  private final Supplier<T> scan;
  private final Ticker ticker;
  private final LongUnaryOperator ageNanos;
  private @Nullable T result;
  private long expiresNanos;

  /** A result is reused for {@code ratio} times as long as its scan took, at most five seconds. */
  public CachedScan(Supplier<T> scan, Ticker ticker, int ratio) {
    this(scan, ticker, tookNanos -> Math.min(AGE_NANOS_MAX, ratio * tookNanos));
  }

  /** {@code ageNanos} gets the time that a scan took, and returns how long to reuse its result. */
  public CachedScan(Supplier<T> scan, Ticker ticker, LongUnaryOperator ageNanos) {
    this.scan = scan;
    this.ticker = ticker;
    this.ageNanos = ageNanos;
  }

  @Override
  public synchronized T get() {
    long startNanos = ticker.nowNanos();
    if (result == null || startNanos - expiresNanos >= 0) {
      result = scan.get();
      long endNanos = ticker.nowNanos();
      expiresNanos = endNanos + ageNanos.applyAsLong(endNanos - startNanos);
    }
    return result;
  }
}
