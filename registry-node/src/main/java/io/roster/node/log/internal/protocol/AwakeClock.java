package io.roster.node.log.internal.protocol;

import io.roster.core.time.Ticker;

/**
 * Counts only the time in which its thread runs. After a pause, a slow sync or a jump of a test's
 * clock, the thread then reads its waiting messages before it finds a peer silent.
 */
public final class AwakeClock implements Ticker {
  private static final long GAP_NANOS_MAX = 200_000_000L;

  private final Ticker base;
  private long readAt;
  private long nanos;

  public AwakeClock(Ticker base) {
    this.base = base;
    readAt = base.nowNanos();
  }

  @Override
  public long nowNanos() {
    long now = base.nowNanos();
    nanos += Math.min(GAP_NANOS_MAX, now - readAt);
    readAt = now;
    return nanos;
  }
}
