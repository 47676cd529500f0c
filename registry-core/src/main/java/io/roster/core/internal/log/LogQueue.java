package io.roster.core.internal.log;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes lines in order on its own thread, and drops those that do not fit. Thread-safe. It has no
 * lock, because carriers log too, and must not wait for a virtual thread.
 *
 * <p>A caller waits briefly for its line. So a working log has the right times and keeps the order
 * with the application's own lines. The rest of a burst is written at the exit.
 *
 * <p>The thread and its shutdown hook end when idle, so that they retain no class loader.
 */
final class LogQueue {
  private static final String THREAD = "roster-log";
  private static final long WAIT_NANOS = MILLISECONDS.toNanos(50);

  /** A wait is paid off after this multiple of its length, so a slow log costs 2 % of the time. */
  private static final int WAIT_COST = 50;

  private static final long IDLE_NANOS = MILLISECONDS.toNanos(200);
  private static final long BLOCKED_NANOS = SECONDS.toNanos(2);
  private static final long FLUSH_NANOS = SECONDS.toNanos(10);

  private record Line(long bytes, Runnable write, long addedNanos, CountDownLatch written) {}

  private final long bytesMax;
  private final LongConsumer reportDropped;

  /** Schedules an action before the backend stops at the exit, and returns what cancels it. */
  private final UnaryOperator<Runnable> beforeBackendStops;

  /** A line stays here while it is written. */
  private final ConcurrentLinkedDeque<Line> lines = new ConcurrentLinkedDeque<>();

  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong unreported = new AtomicLong();
  private final AtomicBoolean hasWriter = new AtomicBoolean();
  private volatile @Nullable Thread writer;
  private volatile long writtenNanos = System.nanoTime();
  private final AtomicLong paidOffNanos = new AtomicLong(writtenNanos);

  LogQueue(long bytesMax, LongConsumer reportDropped, UnaryOperator<Runnable> beforeBackendStops) {
    this.bytesMax = bytesMax;
    this.reportDropped = reportDropped;
    this.beforeBackendStops = beforeBackendStops;
  }

  /** An empty queue takes a line of any size. */
  void add(long size, Runnable write) {
    if (fits(bytes.getAndUpdate(used -> fits(used, size) ? used + size : used), size)) {
      awaitBriefly(enqueue(size, write));
      return;
    }
    dropped.incrementAndGet();
    if (unreported.getAndIncrement() == 0) {
      var unused = enqueue(0, () -> reportDropped.accept(unreported.getAndSet(0)));
    }
  }

  long dropped() {
    return dropped.get();
  }

  /** Waits for the lines so far, while the log makes progress. Ignores interrupts. */
  void flush() {
    Line last = lines.peekLast();
    long start = System.nanoTime();
    boolean isInterrupted = false;
    while (last != null
        && last.written.getCount() > 0
        && !isStuckFor(BLOCKED_NANOS)
        && System.nanoTime() - start < FLUSH_NANOS) {
      isInterrupted |= Thread.interrupted();
      await(last, WAIT_NANOS);
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean fits(long used, long size) {
    return used == 0 || used + size <= bytesMax;
  }

  private boolean isStuckFor(long nanos) {
    Line first = lines.peekFirst();
    long now = System.nanoTime();
    return first != null && Math.min(now - first.addedNanos, now - writtenNanos) >= nanos;
  }

  private void awaitBriefly(Line line) {
    long start = System.nanoTime();
    long allowed = WAIT_NANOS - Math.max(0, paidOffNanos.get() - start) / WAIT_COST;
    if (allowed > 0 && !isStuckFor(WAIT_NANOS)) {
      await(line, allowed);
      long cost = WAIT_COST * Math.min(allowed, System.nanoTime() - start);
      paidOffNanos.updateAndGet(
          paid -> start + Math.min(Math.max(0, paid - start) + cost, WAIT_COST * WAIT_NANOS));
    }
  }

  private static void await(Line line, long nanos) {
    try {
      var unused = line.written.await(nanos, NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Line enqueue(long size, Runnable write) {
    var line = new Line(size, write, System.nanoTime(), new CountDownLatch(1));
    lines.add(line);
    wakeWriter();
    return line;
  }

  private void wakeWriter() {
    if (hasWriter.getAndSet(true)) {
      LockSupport.unpark(writer);
      return;
    }
    var threads = Thread.ofPlatform().daemon().name(THREAD).inheritInheritableThreadLocals(false);
    Thread hook = threads.unstarted(this::flush);
    Runnable cancel = beforeBackendStops.apply(this::flush);
    try {
      unlessExiting(() -> Runtime.getRuntime().addShutdownHook(hook));
      threads.start(() -> writeUntilIdle(hook, cancel));
    } catch (OutOfMemoryError e) {
      retire(hook, cancel); // No thread is available. The next line tries again.
    }
  }

  private void writeUntilIdle(Thread hook, Runnable cancel) {
    writer = Thread.currentThread();
    do {
      for (Line line = lines.peekFirst(); line != null; line = lines.peekFirst()) {
        write(line);
      }
      LockSupport.parkNanos(IDLE_NANOS);
    } while (!lines.isEmpty());
    retire(hook, cancel);
    if (!lines.isEmpty()) {
      wakeWriter();
    }
  }

  private void write(Line line) {
    try {
      line.write.run();
    } catch (Throwable e) {
      dropped.incrementAndGet(); // The log itself has failed, so only the metric can tell.
    }
    Thread.currentThread().setName(THREAD);
    writtenNanos = System.nanoTime();
    bytes.addAndGet(-line.bytes);
    lines.removeFirst();
    line.written.countDown();
  }

  private void retire(Thread hook, Runnable cancel) {
    writer = null;
    hasWriter.set(false);
    unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(hook));
    cancel.run();
  }

  private static void unlessExiting(Runnable changeHooks) {
    try {
      changeHooks.run();
    } catch (IllegalStateException e) {
      // Nodes and clients that stop during the exit flush by themselves.
    }
  }
}
