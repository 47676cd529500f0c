package io.roster.node.fleet.internal;

import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers;
import io.roster.node.fleet.internal.protocol.Phase;
import io.roster.node.fleet.internal.protocol.WorkerInput;

/**
 * The time of one worker's machine. Confined to the worker's process.
 *
 * <p>A test cluster has two clocks: the test moves that of the processes, and the parts have their
 * own. A resting machine waits only for the durations of its {@code WorkerType}, so it follows the
 * first. Otherwise it waits for retries and protocol timeouts, and follows the second. In
 * production both are the system clock.
 */
final class WorkerClock {

  private final ProcessSystem system;
  private final Part part;
  private boolean isResting;
  private boolean isRetryingName;
  private long offsetNanos;
  private long lastNanos;

  WorkerClock(ProcessSystem system, Part part) {
    this.system = system;
    this.part = part;
  }

  long now() {
    lastNanos = source() + offsetNanos;
    return lastNanos;
  }

  private long source() {
    return isResting ? system.ticker().nowNanos() : part.nowNanos();
  }

  Timers timers() {
    return isResting ? system.timers() : part.timers();
  }

  void onInput(WorkerInput input) {
    if (input instanceof WorkerInput.NameLost || input instanceof WorkerInput.NameRegistered) {
      isRetryingName = input instanceof WorkerInput.NameLost;
    }
  }

  /** Returns whether the clock has changed, so that earlier timers no longer apply. */
  boolean follow(Phase phase) {
    boolean isRestingNow = phase == Phase.RUNNING && !isRetryingName;
    if (isRestingNow == isResting || part.timers().equals(system.timers())) {
      return false;
    }
    isResting = isRestingNow;
    offsetNanos = lastNanos - source();
    return true;
  }
}
