package io.roster.testkit.quorum;

import io.roster.core.machine.Scheduler;
import io.roster.testkit.sim.SimScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/** A simulated thread with a speed. Its clock has its own origin, and runs at {@code rate}. */
final class DriftingScheduler implements Scheduler {
  private final SimScheduler thread;
  private final double rate;
  private final long originNanos;
  private final Supplier<Duration> taskTime;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean isBusy;

  DriftingScheduler(
      SimScheduler thread, double rate, long originNanos, Supplier<Duration> taskTime) {
    this.thread = thread;
    this.rate = rate;
    this.originNanos = originNanos;
    this.taskTime = taskTime;
  }

  SimScheduler thread() {
    return thread;
  }

  @Override
  public long nowNanos() {
    return originNanos + (long) (thread.nowNanos() * rate);
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(() -> begin(task));
  }

  /** Like {@link #execute}, but an idle thread begins at once. */
  void deliver(Runnable task) {
    thread.deliver(() -> begin(task));
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    var timer =
        thread.after(Duration.ofNanos((long) Math.ceil(delay.toNanos() / rate)), () -> begin(task));
    return () -> timer.cancel() || tasks.remove(task);
  }

  private void begin(Runnable task) {
    if (!isBusy && taskTime.get().isZero()) {
      task.run();
      return;
    }
    tasks.add(task);
    if (!isBusy) {
      work();
    }
  }

  private void work() {
    Runnable task = tasks.poll();
    isBusy = task != null;
    if (task != null) {
      task.run();
      var _ = thread.after(taskTime.get(), this::work);
    }
  }
}
