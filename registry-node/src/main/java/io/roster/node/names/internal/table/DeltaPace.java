package io.roster.node.names.internal.table;

/**
 * Limits how often changes are sent. Each frame wakes two threads on every peer, which costs more
 * than a registration. Occasional changes go out at once; a steady flow is sent in batches.
 */
public final class DeltaPace {

  private static final long INTERVAL_NANOS = 2_000_000L;

  /** How many frames may follow each other without a pause. */
  private static final int BURST = 100;

  private long nextNanos;

  public DeltaPace(long nowNanos) {
    nextNanos = nowNanos - BURST * INTERVAL_NANOS;
  }

  /** The earliest time for the next frame. */
  public long dueNanos(long nowNanos) {
    return nextNanos - nowNanos > 0 ? nextNanos : nowNanos;
  }

  public void sent(long nowNanos) {
    long earliest = nowNanos - BURST * INTERVAL_NANOS;
    long from = nextNanos - earliest > 0 ? nextNanos : earliest;
    nextNanos = (from - nowNanos > 0 ? nowNanos : from) + INTERVAL_NANOS;
  }
}
