package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerType;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.Situation.Local;

/** A worker's process on this node. Confined to the fleet's thread. */
final class LocalWorker {

  /** What goes on with it. */
  enum Phase {
    /** It opens its record, or its {@code init} runs. */
    STARTING(Local.STARTING),
    /** Its state cannot be reached: it waits for that. */
    UNREACHABLE(Local.RUNNING),
    /** It comes from another node. */
    ARRIVING(Local.STARTING),
    /** It handles messages. */
    RUNNING(Local.RUNNING),
    /** It goes to another node. */
    LEAVING(Local.ENDING),
    /** It was told to end, or ends because it cannot run here. */
    STOPPING(Local.ENDING);

    final Local local;

    Phase(Local local) {
      this.local = local;
    }
  }

  final DesiredWorker wish;
  final WorkerType<?, ?, ?> type;
  final WorkerProcess<?, ?> process;
  final Pid pid;
  Phase phase;

  /** Whether it has run here and has not moved away. */
  boolean isResident;

  /** The other node of its move; this one if it does not move. */
  NodeName other;

  /** When its move began. */
  long movingNanos;

  /** Why it has not moved, for people. */
  String whyHere = "its turn had not come";

  LocalWorker(
      DesiredWorker wish,
      WorkerType<?, ?, ?> type,
      WorkerProcess<?, ?> process,
      Pid pid,
      Phase phase) {
    this.wish = wish;
    this.type = type;
    this.process = process;
    this.pid = pid;
    this.phase = phase;
    this.other = pid.nodeName();
  }

  ProcessName name() {
    return wish.name();
  }

  void moves(NodeName other, long nowNanos) {
    this.other = other;
    this.movingNanos = nowNanos;
  }
}
