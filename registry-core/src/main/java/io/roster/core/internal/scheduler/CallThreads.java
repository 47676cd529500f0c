package io.roster.core.internal.scheduler;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Virtual threads that run a server while its caller waits, one thread per caller. Thread-safe. */
final class CallThreads implements AutoCloseable {

  /*
   * Caller and server alternate, and a woken virtual thread runs on the core that woke it, so both
   * stay on one core. The queue of VirtualThreadPool is shared by all cores, and its cache misses
   * can cost more than the call. The caller's thread id selects a slot. A slot holds null before
   * its first use, the thread while that is idle, and BUSY while it runs.
   *
   * Running the handler on the caller's own thread would save both wake-ups, but a handler that
   * blocks would prevent the caller's timeout and exit.
   */

  /** A power of two. */
  private static final int SLOTS = 256;

  /** The distance between two slots, to prevent false sharing. */
  private static final int PADDING = 16;

  private static final Object BUSY = new Object();

  private final ThreadFactory factory;
  private final AtomicReferenceArray<@Nullable Object> slots =
      new AtomicReferenceArray<>(SLOTS * PADDING);
  private volatile boolean closed;

  CallThreads(ThreadFactory factory) {
    this.factory = factory;
  }

  /** Runs {@code work} on the thread in the caller's slot. Returns false if that thread is busy. */
  boolean run(Schedulable work) {
    int slot = (int) (Thread.currentThread().threadId() & (SLOTS - 1)) * PADDING;
    Object present = slots.get(slot);
    if (BUSY.equals(present) || !slots.compareAndSet(slot, present, BUSY)) {
      return false;
    }
    if (present instanceof CallThread waiting) {
      waiting.wakeFor(work);
    } else {
      factory.newThread(new CallThread(slot, work)).start();
    }
    return true;
  }

  /** Stops idle threads now and busy threads when they finish. */
  @Override
  public void close() {
    closed = true;
    for (int slot = 0; slot < slots.length(); slot += PADDING) {
      if (slots.getAndSet(slot, BUSY) instanceof CallThread waiting) {
        waiting.wakeFor(null);
      }
    }
  }

  private final class CallThread extends PooledThread {

    private final int slot;

    /** Null tells the thread to stop. */
    private @Nullable Schedulable work;

    private CallThread(int slot, Schedulable first) {
      this.slot = slot;
      this.work = first;
    }

    private void wakeFor(@Nullable Schedulable next) {
      work = next;
      wake();
    }

    /** No local variable: an idle thread must not retain its last work. */
    @Override
    void serve() {
      while (work != null) {
        beginWork();
        work.run(this);
        work = null;
        await();
      }
    }

    private void await() {
      prepareToPark();
      slots.set(slot, this);
      // Either close() finds this thread in its slot, or this thread sees the flag.
      if (closed && slots.compareAndSet(slot, this, BUSY)) {
        return;
      }
      awaitWake();
    }
  }
}
