package io.roster.node.fleet.internal;

import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.Situation.Local;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.worker.WorkerType;

/** The node's view of one worker process. The mutable fields are confined to the fleet's part. */
final class LocalWorker {
  enum State {
    STARTING(Local.STARTING),
    /** Waits for its record to become reachable. */
    UNREACHABLE(Local.RUNNING),
    ARRIVING(Local.STARTING),
    RUNNING(Local.RUNNING),
    LEAVING(Local.ENDING),
    STOPPING(Local.ENDING);

    final Local local;

    State(Local local) {
      this.local = local;
    }
  }

  final ProcessName name;
  final DesiredWorker desired;
  final WorkerType<?, ?, ?> type;
  final WorkerProcess<?, ?, ?> process;
  State state = State.STARTING;
  String notMovedReason = "the move had not started";

  /** Whether it has run here and has not moved away. */
  boolean isResident;

  LocalWorker(DesiredWorker desired, WorkerType<?, ?, ?> type, WorkerProcess<?, ?, ?> process) {
    this.name = desired.name();
    this.desired = desired;
    this.type = type;
    this.process = process;
  }

  void send(WorkerInput input) {
    process.send(input);
  }

  void stop(ExitReason reason, boolean isFinal) {
    state = State.STOPPING;
    send(new WorkerInput.Stop(reason, isFinal));
  }
}
