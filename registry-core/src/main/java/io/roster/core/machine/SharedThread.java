package io.roster.core.machine;

import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a part on the thread of another, so that the two exchange inputs without a
 * wake-up. If that thread falls behind, a spare one takes over for a while. Either way, the tasks
 * run in order and one at a time. Thread-safe.
 */
final class SharedThread implements Scheduler {

  /** The longest that the other part can delay a task. */
  static final Duration PATIENCE = Duration.ofMillis(20);

  /** The least time for which the spare thread takes over. */
  static final Duration RELIEF = Duration.ofSeconds(1);

  private final Scheduler shared;
  private final Scheduler spare;

  /** Held while a task runs. */
  private final Object running = new Object();

  private volatile boolean isRelieved;

  // Guarded by this.
  private final ArrayDeque<Waiting> tasks = new ArrayDeque<>();
  private boolean isWatched;
  private long lastNanos;

  private record Waiting(Runnable task, long sinceNanos) {}

  SharedThread(Scheduler shared, Scheduler spare) {
    this.shared = shared;
    this.spare = spare;
  }

  @Override
  public void execute(Runnable task) {
    boolean onSpare;
    synchronized (this) {
      lastNanos = nowNanos();
      tasks.add(new Waiting(task, lastNanos));
      onSpare = isRelieved;
      if (!isWatched && !onSpare) {
        isWatched = true;
        spare.after(PATIENCE, this::watch);
      }
    }
    offer(onSpare);
  }

  private void offer(boolean onSpare) {
    (onSpare ? spare : shared).execute(() -> runNext(onSpare));
  }

  private void runNext(boolean onSpare) {
    if (onSpare || !isRelieved) {
      synchronized (running) {
        Waiting next = poll();
        if (next != null) {
          next.task.run();
        }
      }
    }
  }

  private synchronized @Nullable Waiting poll() {
    return tasks.poll();
  }

  private synchronized void watch() {
    long sinceNanos = tasks.isEmpty() ? lastNanos : tasks.element().sinceNanos;
    Duration left = PATIENCE.minusNanos(nowNanos() - sinceNanos);
    isWatched = left.isPositive();
    if (isWatched) {
      spare.after(left, this::watch);
    } else if (!tasks.isEmpty()) {
      isRelieved = true;
      tasks.forEach(task -> offer(true));
      spare.after(RELIEF, () -> shared.execute(() -> isRelieved = false));
    }
  }

  /** A timer that is due cannot be cancelled here, but by {@link Part#after}. */
  @Override
  public Scheduled after(Duration delay, Runnable task) {
    if (delay.isPositive()) {
      return spare.after(delay, () -> onTimer(task));
    }
    execute(task);
    return () -> false;
  }

  /** The spare thread is awake anyway. */
  private void onTimer(Runnable task) {
    synchronized (this) {
      if (!tasks.isEmpty()) {
        execute(task);
        return;
      }
    }
    synchronized (running) {
      task.run();
    }
  }

  @Override
  public long nowNanos() {
    return spare.nowNanos();
  }
}
