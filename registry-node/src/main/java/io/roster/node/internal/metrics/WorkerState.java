package io.roster.node.internal.metrics;

import io.roster.node.fleet.WorkerView;
import java.util.Locale;

/** The state of a desired worker, as metrics and the status page name it. */
public enum WorkerState {
  RUNNING,
  /** Starts with its next message. */
  IDLE,
  /** Should run, but does not. */
  MISSING,
  /** Cannot start because its state cannot be reached. */
  UNREACHABLE;

  public static WorkerState of(WorkerView worker) {
    if (worker.pid().isPresent()) {
      return RUNNING;
    }
    if (worker.isStateLost()) {
      return UNREACHABLE;
    }
    return worker.isIdle() ? IDLE : MISSING;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
