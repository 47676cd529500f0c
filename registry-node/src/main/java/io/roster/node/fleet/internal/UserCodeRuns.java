package io.roster.node.fleet.internal;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.HostedProcess;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks when a worker's own code runs, and acts if a run takes long. Thread-safe. */
final class UserCodeRuns implements HandlerWatch.Watched {

  private static final Logger LOG = LoggerFactory.getLogger(UserCodeRuns.class);

  private final WorkerRuntime fleet;
  private final ProcessName name;
  private final Consumer<Duration> onLongRun;

  // Guarded by this.
  private long runs;
  private boolean isWatched;
  private @Nullable HostedProcess process;

  /** The number of the current run, or zero. */
  private long run;

  /** {@code onLongRun} runs on the fleet's part, while code that takes long is still running. */
  UserCodeRuns(WorkerRuntime fleet, ProcessName name, Consumer<Duration> onLongRun) {
    this.fleet = fleet;
    this.name = name;
    this.onLongRun = onLongRun;
  }

  synchronized void enter(HostedProcess in) {
    process = in;
    run = ++runs;
    if (!isWatched) {
      isWatched = true;
      fleet.handlers.add(this);
    }
  }

  synchronized void leave() {
    run = 0;
    Thread.interrupted(); // the code may have left the flag set; a kill has marked the process dead
  }

  @Override
  public synchronized long currentRun() {
    isWatched = run != 0;
    return run;
  }

  @Override
  public synchronized void onRunning(long id, Duration duration, boolean isReportDue) {
    if (run != id || process == null) {
      return;
    }

    if (duration.isPositive()) {
      onLongRun.accept(duration);
    }
    if (isReportDue) {
      var stack = new Throwable("the stack of worker " + name);
      stack.setStackTrace(process.stack());
      LOG.warn(
          "worker {}: its code has been running for {} s, and its other messages wait",
          name,
          duration.toSeconds(),
          stack);
    }
  }
}
