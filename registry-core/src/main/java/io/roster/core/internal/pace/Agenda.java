package io.roster.core.internal.pace;

import java.util.TreeSet;

/** The time and the timers of a machine. Equal deadlines run in the order of creation. */
public final class Agenda {
  private final TreeSet<Timer> timers = new TreeSet<>();
  private long nowNanos;
  private long count;

  /** A task that waits for its time. */
  public final class Timer implements Comparable<Timer> {
    private final long atNanos;
    private final long number = ++count;
    private final Runnable task;

    private Timer(long atNanos, Runnable task) {
      this.atNanos = atNanos;
      this.task = task;
    }

    public void cancel() {
      timers.remove(this);
    }

    @Override
    public int compareTo(Timer other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  public Agenda(long nowNanos) {
    this.nowNanos = nowNanos;
  }

  public long now() {
    return nowNanos;
  }

  public Timer at(long atNanos, Runnable task) {
    var timer = new Timer(atNanos, task);
    timers.add(timer);
    return timer;
  }

  public Timer after(long nanos, Runnable task) {
    return at(nowNanos + nanos, task);
  }

  /** Sets the time, runs the first timer if it is due, and returns whether it was. */
  public boolean runNext(long toNanos) {
    nowNanos = toNanos;
    if (nextNanos() > nowNanos) {
      return false;
    }
    timers.removeFirst().task.run();
    return true;
  }

  /** Returns {@code Machine.NEVER} if there is no timer. */
  public long nextNanos() {
    return timers.isEmpty() ? Long.MAX_VALUE : timers.first().atNanos;
  }

  public void clear() {
    timers.clear();
  }
}
