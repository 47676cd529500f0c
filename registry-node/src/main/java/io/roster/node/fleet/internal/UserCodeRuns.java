package io.roster.node.fleet.internal;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.HostedProcess;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks when a worker's own code runs, and lets the fleet's part work for its process meanwhile.
 * Thread-safe.
 *
 * <p>Two threads use the worker's machine, never at once. Between {@link #enter} and {@link #leave}
 * the part may do so, under this object's lock. At all other times only the process does.
 */
final class UserCodeRuns implements HandlerWatch.Watched {

  private static final Logger LOG = LoggerFactory.getLogger(UserCodeRuns.class);

  /** Output that waits for no write must still reach a caller with the default timeout. */
  private static final Duration HOLD_MAX = Duration.ofMillis(1_500);

  /** What the runtime does while user code runs. */
  interface Assistant {

    /** Stores the last good state, and releases the output that waits for it. */
    void assist();

    /** Sends the output that waits only for the end of the handler. */
    void stopHolding();
  }

  private final WorkerRuntime fleet;
  private final ProcessName name;
  private final Assistant assistant;

  // Guarded by this.
  private long runs;
  private boolean isWatched;
  private @Nullable HostedProcess process;

  /** The number of the current run, or zero. Written under the lock. */
  private volatile long run;

  UserCodeRuns(WorkerRuntime fleet, ProcessName name, Assistant assistant) {
    this.fleet = fleet;
    this.name = name;
    this.assistant = assistant;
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

  /** There is work that must not wait for the running code, if any. */
  void requestAssist() {
    if (run != 0) {
      fleet.part.execute(this::assist);
    }
  }

  private synchronized void assist() {
    if (run != 0) {
      assistant.assist();
    }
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
    assistant.assist();
    if (duration.compareTo(HOLD_MAX) >= 0) {
      assistant.stopHolding();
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
