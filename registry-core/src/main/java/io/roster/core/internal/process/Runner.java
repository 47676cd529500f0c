package io.roster.core.internal.process;

import io.roster.core.identity.Pid;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes the code of one process. */
sealed interface Runner permits PlainRunner, ReactorRunner {

  /** Assigns a thread to the process, or wakes its thread. */
  void schedule(ProcessCell cell, boolean callerParks);

  /** Runs the process until it is idle or exits. */
  void run(ProcessCell cell, ThreadContext context);

  /** Called once, after links and monitors have fired. */
  void ended(ProcessCell cell, ExitReason reason);

  String label();

  List<Pid> callers();

  /** Whether the parent is blocked until this process has started. */
  default boolean isAwaited() {
    return false;
  }

  default void started() {}

  long handled();

  default long busyNanos() {
    return 0;
  }

  /** The request being handled. It fails if the process exits. */
  default @Nullable Request current() {
    return null;
  }

  default Signal.Message envelope(Object message) {
    return new Signal.Message(message);
  }

  /** The number of messages that selective receives have skipped. */
  default int savedLength() {
    return 0;
  }
}
