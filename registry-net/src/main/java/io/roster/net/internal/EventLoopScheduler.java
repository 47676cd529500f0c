package io.roster.net.internal;

import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Scheduler;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * A {@link Scheduler} on a Netty event loop or another single-threaded executor. Logs what tasks
 * throw and drops tasks after shutdown.
 */
public final class EventLoopScheduler implements Scheduler {
  private static final Logger LOG = Loggers.of(EventLoopScheduler.class);

  private final ScheduledExecutorService loop;

  public EventLoopScheduler(ScheduledExecutorService loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      // The loop has shut down.
    }
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    try {
      var timer = loop.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    } catch (RejectedExecutionException e) {
      return () -> false;
    }
  }

  @Override
  public long nowNanos() {
    return System.nanoTime();
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) { // an Error too: Netty would hide it in the timer's future
      LOG.error("a task failed on {}", Thread.currentThread().getName(), e);
    }
  }
}
