package io.roster.core.internal.carrier;

import static java.lang.invoke.ConstantBootstraps.fieldVarHandle;
import static java.lang.invoke.MethodHandles.lookup;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/** The FIFO queue of one carrier. Only that carrier adds; any thread may poll. */
final class RunQueue {

  /*
   * A ring buffer. The owner writes an entry and then advances the tail. A consumer reads an entry
   * and then advances the head by compare-and-set, which fails if the entry has been overwritten.
   * Positions may overflow; only their difference matters.
   */

  /** A power of two. */
  static final int CAPACITY = 256;

  private static final VarHandle ENTRY = MethodHandles.arrayElementVarHandle(Runnable[].class);
  private static final VarHandle HEAD =
      fieldVarHandle(lookup(), "head", VarHandle.class, RunQueue.class, int.class);
  private static final VarHandle TAIL =
      fieldVarHandle(lookup(), "tail", VarHandle.class, RunQueue.class, int.class);

  private final @Nullable Runnable[] entries = new Runnable[CAPACITY];
  private volatile int head;
  private volatile int tail;

  RunQueue() {
    this(0);
  }

  RunQueue(int first) {
    head = first;
    tail = first;
  }

  boolean offer(Runnable task) {
    int end = tail;
    if (end - head == CAPACITY) {
      return false;
    }
    ENTRY.setOpaque(entries, end & (CAPACITY - 1), task);
    TAIL.setRelease(this, end + 1);
    return true;
  }

  /** Takes the oldest task, if any. The slot retains it until the slot is reused. */
  @Nullable Runnable poll() {
    while (true) {
      int first = head;
      if (first == tail) {
        return null;
      }
      var task = (Runnable) ENTRY.getOpaque(entries, first & (CAPACITY - 1));
      if (HEAD.compareAndSet(this, first, first + 1)) {
        return task;
      }
    }
  }

  boolean isEmpty() {
    return head == tail;
  }

  int length() {
    return Math.clamp(tail - head, 0, CAPACITY);
  }
}
