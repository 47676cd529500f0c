package io.roster.core.task;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

final class FirstDone {

  private FirstDone() {}

  /** Waits until {@code count} tasks are done or the timeout expires. Skips abandoned tasks. */
  static <T extends @Nullable Object> Set<Task<T>> await(
      Collection<Task<T>> tasks, int count, Duration timeout) {
    var ended = new LinkedBlockingQueue<Task<T>>();
    var open = new HashSet<Task<T>>();
    for (Task<T> task : tasks) {
      if (!task.isAbandoned() && open.add(task)) {
        task.request().whenDone(_ -> ended.add(task));
      }
    }
    int wanted = Math.min(count, open.size());
    long begun = System.nanoTime();
    var done = new HashSet<Task<T>>();
    while (done.size() < wanted) {
      Task<T> next = poll(ended, Task.left(timeout, begun), tasks.iterator().next());
      if (next == null) {
        break;
      }
      done.add(next);
    }
    return done;
  }

  private static <T extends @Nullable Object> @Nullable Task<T> poll(
      LinkedBlockingQueue<Task<T>> ended, Duration timeout, Task<T> any) {
    try {
      return ended.poll(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw any.system().interrupted("waiting for tasks");
    }
  }
}
