package io.roster.testkit.raft;

import io.roster.core.machine.Scheduler;
import io.roster.testkit.sim.SimScheduler;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/** A thread whose tasks can take time. Its clock runs ahead, and later tasks wait. */
final class SimDiskThread implements Scheduler {
  final SimScheduler base;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private long busyUntil = Long.MIN_VALUE;
  private boolean isRunning;

  SimDiskThread(Simulation simulation) {
    base = new SimScheduler(simulation, -simulation.nowNanos());
  }

  void spend(Duration time) {
    if (time.isPositive()) {
      busyUntil = nowNanos() + time.toNanos();
      base.after(ahead(), this::drain);
    }
  }

  boolean isBusy() {
    return busyUntil > base.nowNanos();
  }

  /** How much later an effect of the running task happens. */
  Duration ahead() {
    return Duration.ofNanos(isRunning ? nowNanos() - base.nowNanos() : 0);
  }

  @Override
  public long nowNanos() {
    return Math.max(base.nowNanos(), busyUntil);
  }

  @Override
  public void execute(Runnable task) {
    base.execute(() -> enqueue(task));
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    return base.after(delay.plus(ahead()), () -> enqueue(task));
  }

  private void enqueue(Runnable task) {
    waiting.add(task);
    drain();
  }

  private void drain() {
    while (!isRunning && !waiting.isEmpty() && !isBusy()) {
      isRunning = true;
      waiting.remove().run();
      isRunning = false;
    }
  }
}
