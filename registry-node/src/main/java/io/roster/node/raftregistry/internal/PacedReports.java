package io.roster.node.raftregistry.internal;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Executor;

/**
 * Reports names that have ended together in steps, so that requests pass between them. Telling the
 * history and the listeners of an end takes longer than removing the row.
 */
final class PacedReports {

  /** So many reports run at once. The others wait for later tasks of the thread. */
  static final int PER_STEP = 1_000;

  /** A report that waits keeps about 256 bytes, so these take a sixteenth of the heap. */
  static final long WAITING_MAX = Runtime.getRuntime().maxMemory() / 16 / 256;

  private final Executor thread;
  private final long waitingMax;
  private final SequencedMap<ProcessName, Runnable> waiting = new LinkedHashMap<>();

  /** The reports since the last step. The next step is due unless it is zero. */
  private int reported;

  PacedReports(Executor thread, long waitingMax) {
    this.thread = thread;
    this.waitingMax = waitingMax;
  }

  /** The name must have no report that waits. */
  void add(ProcessName name, Runnable report) {
    if (reported < PER_STEP || waiting.size() >= waitingMax) {
      run(report);
    } else if (Claim.isLock(name)) {
      waiting.putFirst(name, report); // its waiters ask for nothing until they see the release
    } else {
      waiting.putLast(name, report);
    }
  }

  /** Call it before any later news of the name. */
  void hurry(ProcessName name) {
    Runnable report = waiting.remove(name);
    if (report != null) {
      report.run();
    }
  }

  private void run(Runnable report) {
    if (reported++ == 0) {
      thread.execute(this::step);
    }
    report.run();
  }

  private void step() {
    reported = 0;
    while (reported < PER_STEP && !waiting.isEmpty()) {
      run(waiting.pollFirstEntry().getValue());
    }
  }
}
