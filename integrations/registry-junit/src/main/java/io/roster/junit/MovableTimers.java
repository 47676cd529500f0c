package io.roster.junit;

import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Timers on a clock that can jump ahead. Thread-safe. Actions run under this object's lock, so they
 * must only queue a task.
 */
final class MovableTimers implements Ticker, Timers {

  /** Longer delays and times could overflow. */
  static final Duration SPAN_MAX = Duration.ofDays(36_500);

  private final Ticker base;
  private final TreeSet<Timer> timers =
      new TreeSet<>(Comparator.<Timer>comparingLong(it -> it.due).thenComparingLong(it -> it.id));
  private volatile long offsetNanos;
  private long lastId;

  /** The clock starts at zero, and also moves when {@code base} does. */
  MovableTimers(Ticker base) {
    this.base = base;
    offsetNanos = -base.nowNanos();
  }

  @Override
  public long nowNanos() {
    return base.nowNanos() + offsetNanos;
  }

  @Override
  public synchronized Scheduled after(Duration delay, Runnable action) {
    long nanos = delay.compareTo(SPAN_MAX) > 0 ? Long.MAX_VALUE / 2 : delay.toNanos();
    var timer = new Timer(nowNanos() + Math.max(0, nanos), ++lastId, action);
    timers.add(timer);
    fireDue();
    return timer;
  }

  /** The time until the next timer, but at most {@code nanosMax}. */
  synchronized long untilNext(long nanosMax) {
    return timers.isEmpty() ? nanosMax : Math.min(nanosMax, timers.first().due - nowNanos());
  }

  synchronized void advance(long nanos) {
    offsetNanos += nanos;
    fireDue();
  }

  synchronized void fireDue() {
    while (!timers.isEmpty() && timers.first().due <= nowNanos()) {
      timers.removeFirst().action.run();
    }
  }

  private final class Timer implements Scheduled {
    private final long due;
    private final long id;
    private final Runnable action;

    Timer(long due, long id, Runnable action) {
      this.due = due;
      this.id = id;
      this.action = action;
    }

    @Override
    public boolean cancel() {
      synchronized (MovableTimers.this) {
        return timers.remove(this);
      }
    }

    @Override
    public Optional<Duration> remaining() {
      synchronized (MovableTimers.this) {
        return timers.contains(this)
            ? Optional.of(Duration.ofNanos(due - nowNanos()))
            : Optional.empty();
      }
    }
  }
}
