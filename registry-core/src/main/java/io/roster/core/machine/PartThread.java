package io.roster.core.machine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a {@link Part}. Thread-safe. Tasks must not throw.
 *
 * <p>The executor sorts all its work by time, which costs more than a short task. So the tasks that
 * arrive while the thread is busy share one entry, and a timer without a delay is such a task.
 */
final class PartThread implements Scheduler {

  /** Limits how many later tasks may run before an expired timer. */
  private static final int BATCH_MAX = 256;

  private final ScheduledThreadPoolExecutor executor;

  /** The waiting tasks that are not the first of their batch. */
  private final AtomicInteger batched = new AtomicInteger();

  /** The last batch, until it starts. Guarded by this. */
  private @Nullable List<Runnable> open;

  PartThread(String name) {
    var threads = Thread.ofPlatform().daemon().name(name).factory();
    executor = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    executor.setRemoveOnCancelPolicy(true);
    // Now, so that the thread inherits the class loader of the thread that starts the node.
    executor.prestartCoreThread();
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (open != null && open.size() < BATCH_MAX) {
      open.add(task);
      batched.incrementAndGet();
      return;
    }
    var batch = new ArrayList<Runnable>();
    batch.add(task);
    open = batch;
    executor.execute(() -> run(batch));
  }

  @SuppressWarnings("ReferenceEquality") // two batches may have equal tasks
  private void run(List<Runnable> batch) {
    synchronized (this) {
      if (open == batch) {
        open = null;
      }
    }
    batch.getFirst().run();
    for (int i = 1; i < batch.size() && !executor.isShutdown(); i++) {
      batched.decrementAndGet();
      batch.get(i).run();
    }
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    if (delay.isPositive()) {
      var timer =
          executor.schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    }
    var isPending = new AtomicBoolean(true);
    execute(
        () -> {
          if (isPending.getAndSet(false)) {
            task.run();
          }
        });
    return () -> isPending.getAndSet(false);
  }

  @Override
  public long nowNanos() {
    return System.nanoTime();
  }

  /** The number of waiting tasks and timers. */
  int queued() {
    return executor.isShutdown() ? 0 : executor.getQueue().size() + batched.get();
  }

  /** Drops the waiting tasks and interrupts the running one. */
  void close() {
    executor.shutdownNow();
  }
}
