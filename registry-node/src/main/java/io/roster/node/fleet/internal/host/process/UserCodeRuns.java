package io.roster.node.fleet.internal.host.process;

import io.roster.core.internal.log.Loggers;
import io.roster.node.fleet.internal.activation.Handlers;
import java.time.Duration;
import org.slf4j.Logger;

/** Tracks when a worker's own code runs, and acts if a run takes long. Thread-safe. */
final class UserCodeRuns {

  private static final Logger LOG = Loggers.of(UserCodeRuns.class);

  private final WorkerProcess process;
  private final Handlers<?> handlers;

  // Guarded by this.
  private long runs;
  private boolean isWatched;

  private boolean isRunning;

  UserCodeRuns(WorkerProcess process, Handlers<?> handlers) {
    this.process = process;
    this.handlers = handlers;
  }

  synchronized void enter() {
    runs++;
    isRunning = true;
    if (!isWatched) {
      isWatched = true;
      process.shared.handlers().add(this);
    }
  }

  synchronized void leave() {
    isRunning = false;
    Thread.interrupted(); // the code may have left the flag set; a kill has marked the process dead
  }

  /** Identifies the run. Zero if there is none: the next one then joins the watch again. */
  synchronized long currentRun() {
    isWatched = isRunning;
    return isRunning ? runs : 0;
  }

  /**
   * Called in each round of the {@link HandlerWatch} that finds a run.
   *
   * @param isReportDue true after five seconds, and again each time the duration has doubled
   */
  synchronized void onRunning(long id, Duration duration, boolean isReportDue) {
    if (!isRunning || runs != id) {
      return;
    }

    if (duration.isPositive()) {
      handlers.onLongRun(duration);
    }
    if (isReportDue) {
      var stack = new Throwable("the stack of worker " + process.name());
      stack.setStackTrace(process.hosted.stack());
      String text =
          "worker %s: its code has been running for %s s, and its other messages wait"
              .formatted(process.name(), duration.toSeconds());
      process.shared.log().warn(LOG, "slow", text, stack);
    }
  }
}
