package io.roster.testkit.shards;

import io.roster.core.time.Timers;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The time of workers and their callers. It can skip ahead of the nodes' time, so that a quiet
 * minute costs no heartbeats.
 */
final class SimClock implements Timers {
  private record Timer(long dueNanos, long number, Runnable action) {}

  private final Simulation simulation;
  private final NavigableSet<Timer> timers =
      new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::number));
  private long count;
  private long skippedNanos;
  private long alarmNanos = Long.MAX_VALUE;

  SimClock(Simulation simulation) {
    this.simulation = simulation;
  }

  long nowNanos() {
    return simulation.nowNanos() + skippedNanos;
  }

  /** Since 1970, on the slowest clock. */
  long wallMillis() {
    return 1_800_000_000_000L + nowNanos() / 1_000_000;
  }

  @Override
  public Scheduled after(Duration delay, Runnable action) {
    var timer = new Timer(nowNanos() + delay.toNanos(), ++count, action);
    timers.add(timer);
    setAlarm();
    return () -> timers.remove(timer);
  }

  void skip(Duration time) {
    skippedNanos += time.toNanos();
    setAlarm();
  }

  void skipToNextTimer() {
    skip(Duration.ofNanos(Math.max(0, timers.first().dueNanos - nowNanos())));
  }

  private void setAlarm() {
    long due = timers.isEmpty() ? Long.MAX_VALUE : timers.first().dueNanos - skippedNanos;
    if (due < alarmNanos) {
      alarmNanos = due;
      simulation.at(due, () -> ring(due));
    }
  }

  private void ring(long due) {
    if (due == alarmNanos) {
      while (!timers.isEmpty() && timers.first().dueNanos <= nowNanos()) {
        timers.removeFirst().action.run();
      }
      alarmNanos = Long.MAX_VALUE;
      setAlarm();
    }
  }
}
