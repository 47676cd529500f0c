package io.roster.core.support;

import io.roster.core.time.SystemTimers;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** Real timers that detect leaks. Thread-safe. */
final class WatchedTimers implements Timers, AutoCloseable {

  /** Shorter timers expire too soon to count as leaks. */
  private static final Duration SHORT = Duration.ofSeconds(2);

  private final SystemTimers real = new SystemTimers("timers@a");
  private final Map<Object, String> running = new ConcurrentHashMap<>();

  @Override
  public Scheduled after(Duration delay, Runnable action) {
    var key = new Object();
    if (delay.compareTo(SHORT) > 0) {
      running.put(key, "a timer of " + delay + " for " + action);
    }
    Scheduled timer =
        real.after(
            delay,
            () -> {
              running.remove(key);
              action.run();
            });
    return new Scheduled() {
      @Override
      public boolean cancel() {
        running.remove(key);
        return timer.cancel();
      }

      @Override
      public Optional<Duration> remaining() {
        return timer.remaining();
      }
    };
  }

  /** Returns the leaked timers, after giving exiting processes time to cancel theirs. */
  List<String> left() {
    long end = System.nanoTime() + SHORT.toNanos();
    while (!running.isEmpty() && System.nanoTime() < end) {
      LockSupport.parkNanos(50_000);
    }
    return List.copyOf(running.values());
  }

  @Override
  public void close() {
    real.close();
  }
}
