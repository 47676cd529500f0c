package io.roster.node.names;

import io.roster.core.machine.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.TreeSet;

/** A thread whose tasks run only when the test moves its clock. */
public final class ManualScheduler implements Scheduler {
  private record Task(long due, long number, Runnable action) {}

  private final TreeSet<Task> tasks =
      new TreeSet<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::number));
  private long now;
  private long issued;

  public void advance(long millis) {
    long end = now + millis * 1_000_000;
    while (!tasks.isEmpty() && tasks.first().due <= end) {
      now = Math.max(now, tasks.first().due);
      tasks.removeFirst().action.run();
    }
    now = end;
  }

  @Override
  public Scheduled after(Duration delay, Runnable action) {
    var task = new Task(now + delay.toNanos(), issued++, action);
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  @Override
  public void execute(Runnable action) {
    after(Duration.ZERO, action);
  }

  @Override
  public long nowNanos() {
    return now;
  }
}
