package io.roster.net.membership.internal.swim;

import io.roster.core.machine.Machine;
import java.util.PriorityQueue;

/** The machine's timers. Timers with the same deadline run in the order of creation. */
final class Agenda {

  static final class Entry implements Comparable<Entry> {
    private final long atNanos;
    private final long order;
    private final Runnable task;
    private boolean cancelled;

    private Entry(long atNanos, long order, Runnable task) {
      this.atNanos = atNanos;
      this.order = order;
      this.task = task;
    }

    /** The entry stays in the queue until it reaches the head. */
    void cancel() {
      cancelled = true;
    }

    @Override
    public int compareTo(Entry other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Entry> entries = new PriorityQueue<>();
  private long order;

  Entry at(long atNanos, Runnable task) {
    var entry = new Entry(atNanos, order++, task);
    entries.add(entry);
    return entry;
  }

  long nextAtNanos() {
    var next = entries.peek();
    while (next != null && next.cancelled) {
      entries.remove();
      next = entries.peek();
    }
    return next == null ? Machine.NEVER : next.atNanos;
  }

  /** Runs the first timer if it has expired, and returns whether it had. */
  boolean runNext(long nowNanos) {
    if (nextAtNanos() > nowNanos) {
      return false;
    }
    entries.remove().task.run();
    return true;
  }

  void clear() {
    entries.clear();
  }
}
