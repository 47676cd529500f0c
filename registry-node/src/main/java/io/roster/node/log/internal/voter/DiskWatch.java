package io.roster.node.log.internal.voter;

import io.roster.core.time.Ticker;
import io.roster.node.log.internal.file.LogFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongSupplier;

/** Times a voter's work on its disk, and remembers recent trouble. */
final class DiskWatch {
  static final String SLOW = "its disk is slow";

  private static final long SLOW_NANOS = 200_000_000L;
  private static final long BLOCKED_NANOS = 1_000_000_000L;
  private static final long MEMORY_NANOS = 10_000_000_000L;
  private static final long IDLE = Long.MIN_VALUE;

  private final Ticker clock;
  private volatile long busySinceNanos = IDLE;
  private volatile long syncedNanos = Long.MIN_VALUE;
  private long lastSyncNanos;
  private String trouble = "";
  private long troubleNanos;

  DiskWatch(Ticker clock) {
    this.clock = clock;
  }

  /** Returns the duration in nanoseconds. */
  long run(LogFile.Work work) {
    long start = clock.nowNanos();
    busySinceNanos = start;
    try {
      work.run();
      return clock.nowNanos() - start;
    } catch (IOException e) {
      report("its disk failed: " + e.getMessage());
      throw new UncheckedIOException(e);
    } finally {
      busySinceNanos = IDLE;
    }
  }

  /** Work of many steps is blocked only if one of them is. Call it within {@link #run}. */
  void progressed() {
    busySinceNanos = clock.nowNanos();
  }

  /** {@code work} returns its duration. One slow sync may be a pause of the JVM. */
  void sync(LongSupplier work) {
    syncedNanos = Long.MAX_VALUE;
    long nanos = work.getAsLong();
    syncedNanos = clock.nowNanos();
    if (Math.min(nanos, lastSyncNanos) >= SLOW_NANOS) {
      report(SLOW);
    }
    lastSyncNanos = nanos;
  }

  long lastSyncNanos() {
    return lastSyncNanos;
  }

  private void report(String what) {
    trouble = what;
    troubleNanos = clock.nowNanos();
  }

  String trouble() {
    return clock.nowNanos() - troubleNanos < MEMORY_NANOS ? trouble : "";
  }

  /** Whether a sync has not succeeded by then. Thread-safe. */
  boolean awaitsSync(long nowNanos) {
    return nowNanos < syncedNanos;
  }

  /** Thread-safe. */
  boolean isBlocked() {
    long since = busySinceNanos;
    return since != IDLE && clock.nowNanos() - since >= BLOCKED_NANOS;
  }
}
