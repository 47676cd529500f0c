package io.roster.junit;

import io.roster.core.time.Ticker;

/**
 * Follows another clock, but stands still when {@link #beat} is overdue. A breakpoint or a slow
 * machine then does not end the leases of a quorum. Thread-safe.
 */
final class PauselessTicker implements Ticker {

  private static final long GAP_NANOS_MAX = 100_000_000L;

  private final Ticker base;
  private long beatNanos;
  private long nanosAtBeat;

  PauselessTicker(Ticker base) {
    this.base = base;
    beatNanos = base.nowNanos();
  }

  synchronized void beat() {
    long now = base.nowNanos();
    nanosAtBeat = at(now);
    beatNanos = now;
  }

  @Override
  public synchronized long nowNanos() {
    return at(base.nowNanos());
  }

  private long at(long baseNanos) {
    return nanosAtBeat + Math.min(GAP_NANOS_MAX, baseNanos - beatNanos);
  }
}
