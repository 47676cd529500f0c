package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that everything of a node's fleet is confined to: a platform thread, so that busy
 * workers do not delay moves. Thread-safe.
 */
final class FleetLoop implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(FleetLoop.class);
  private static final int QUEUE_MAX = 1_000_000;

  /** Between an action and the next repetition, at most. */
  private static final long SOON_NANOS = Duration.ofMillis(50).toNanos();

  private final ScheduledThreadPoolExecutor executor;

  /** The next repetition. Confined to the thread. */
  private @Nullable ScheduledFuture<?> next;

  /** Confined to the thread. */
  private Supplier<Duration> step = () -> Duration.ZERO;

  FleetLoop(NodeName node) {
    executor =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("fleet@" + node).factory());
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    executor.setRemoveOnCancelPolicy(true);
  }

  /** Runs {@code action} soon. After {@link #close} nothing happens. */
  void post(Runnable action) {
    after(Duration.ZERO, action);
  }

  /**
   * Runs {@code action} soon unless too much waits already, for what its sender repeats.
   *
   * @return whether it will run
   */
  boolean offer(Runnable action) {
    if (executor.getQueue().size() >= QUEUE_MAX) {
      return false;
    }
    post(action);
    return true;
  }

  /** Runs {@code action} after {@code delay}. */
  void after(Duration delay, Runnable action) {
    try {
      var _ = executor.schedule(() -> run(action), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.trace("closed", e);
    }
  }

  /**
   * Repeats {@code step} after the pause that it returns, and sooner when another action runs in
   * between: a step may ask for a long pause as long as only actions can give it something to do.
   */
  void repeat(Supplier<Duration> step) {
    post(
        () -> {
          this.step = step;
          runStep();
        });
  }

  private void runStep() {
    next = null;
    long pauseNanos = SOON_NANOS;
    try {
      pauseNanos = step.get().toNanos();
    } catch (Throwable e) { // an Error as well: the executor would swallow it
      LOG.error("fleet: a step failed", e);
    }
    plan(pauseNanos);
  }

  private void plan(long pauseNanos) {
    try {
      next = executor.schedule(this::runStep, pauseNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.trace("closed", e);
    }
  }

  /** A bug in one action must not end the others: the next comparison of wishes starts afresh. */
  private void run(Runnable action) {
    try {
      action.run();
    } catch (Throwable e) {
      LOG.error("fleet: an action failed", e);
    }
    if (next != null && next.getDelay(TimeUnit.NANOSECONDS) > SOON_NANOS) {
      next.cancel(false);
      plan(SOON_NANOS);
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
