package io.roster.core.time;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Timers on a dedicated, lazily started platform thread. Thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class SystemTimers implements Timers, AutoCloseable {

  private final ScheduledThreadPoolExecutor executor;

  /** Actions run with the context class loader of the thread that calls this constructor. */
  public SystemTimers(String threadName) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    executor =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = Thread.ofPlatform().name(threadName).daemon(true).unstarted(task);
              thread.setContextClassLoader(loader);
              return thread;
            });
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    // Silently drop timers after close().
    executor.setRejectedExecutionHandler((task, pool) -> {});
  }

  @Override
  public Scheduled after(Duration delay, Runnable action) {
    long nanos =
        delay.compareTo(Duration.ofDays(36_500)) >= 0 ? Long.MAX_VALUE / 2 : delay.toNanos();
    ScheduledFuture<?> future = executor.schedule(action, nanos, TimeUnit.NANOSECONDS);
    return new Scheduled() {
      @Override
      public boolean cancel() {
        return future.cancel(false);
      }

      @Override
      public Optional<Duration> remaining() {
        long nanos = future.getDelay(TimeUnit.NANOSECONDS);
        return future.isDone() || nanos <= 0
            ? Optional.empty()
            : Optional.of(Duration.ofNanos(nanos));
      }
    };
  }

  public int pending() {
    return executor.getQueue().size();
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
