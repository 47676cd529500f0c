package io.roster.testkit.quorum;

import io.roster.core.machine.Scheduler;
import io.roster.testkit.sim.SimScheduler;
import java.time.Duration;

/** A simulated thread whose clock has its own origin, and runs at {@code rate}. */
record DriftingScheduler(SimScheduler thread, double rate, long originNanos) implements Scheduler {
  @Override
  public long nowNanos() {
    return originNanos + (long) (thread.nowNanos() * rate);
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    return thread.after(Duration.ofNanos((long) Math.ceil(delay.toNanos() / rate)), task);
  }
}
