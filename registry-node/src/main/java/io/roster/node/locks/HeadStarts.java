package io.roster.node.locks;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.core.identity.ProcessName;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Delays this node's next attempt at a lock that it has just released. It sees its own release
 * first, and would otherwise always win without a wait, where no line decides. Thread-safe.
 */
final class HeadStarts {

  /** Enough for a distant or busy node, but too costly for every release. */
  private static final Duration HEAD_START = Duration.ofMillis(50);

  private static final long STREAK_NANOS = Duration.ofSeconds(1).toNanos();

  /** A series of acquisitions without a long gap. */
  private record Streak(long startNanos, long releaseNanos) {
    boolean isOver() {
      return releaseNanos - startNanos >= STREAK_NANOS;
    }
  }

  private final Cache<ProcessName, Streak> streaks =
      CacheBuilder.newBuilder().expireAfterWrite(HEAD_START).build();

  /** Call it before an attempt. If that succeeds, run the result at the release. */
  Runnable onAttempt(ProcessName lock) {
    Streak last = streaks.getIfPresent(lock);
    long startNanos = last == null || last.isOver() ? System.nanoTime() : last.startNanos;
    return () -> streaks.put(lock, new Streak(startNanos, System.nanoTime()));
  }

  /** Whether this node has kept the lock from others for long. */
  boolean isOverdue(ProcessName lock) {
    Streak last = streaks.getIfPresent(lock);
    return last != null && last.isOver();
  }

  /** Sleeps for the rest of the head start, but leaves half of the time to the attempt. */
  void give(ProcessName lock, long deadline) throws InterruptedException {
    Streak last = streaks.getIfPresent(lock);
    if (last != null && last.isOver()) {
      long now = System.nanoTime();
      long rest = last.releaseNanos + HEAD_START.toNanos() - now;
      TimeUnit.NANOSECONDS.sleep(Math.min(rest, (deadline - now) / 2));
    }
  }
}
