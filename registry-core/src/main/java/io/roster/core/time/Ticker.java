package io.roster.core.time;

/** A monotonic clock. Thread-safe. */
@FunctionalInterface
public interface Ticker {

  Ticker SYSTEM = System::nanoTime;

  /** Nanoseconds since an arbitrary origin. */
  long nowNanos();
}
