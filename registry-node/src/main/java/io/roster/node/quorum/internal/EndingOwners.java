package io.roster.node.quorum.internal;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Ends the processes that owned a name or a lock under a lost lease. Thread-safe. */
final class EndingOwners {
  private static final ExitReason REASON = new ExitReason.QuorumLost("default");

  private final ProcessSystem system;

  /** Guarded by this. */
  private final Set<Pid> warned = new HashSet<>();

  /** Guarded by this. */
  private boolean isInGrace;

  EndingOwners(ProcessSystem system) {
    this.system = system;
  }

  synchronized void beginGrace() {
    isInGrace = true;
  }

  /** Sends the exit signal once. After the grace period, it kills the process instead. */
  void end(Pid owner) {
    boolean isLate;
    boolean isNew;
    synchronized (this) {
      isLate = !isInGrace;
      isNew = isInGrace && warned.add(owner);
    }
    if (isLate) {
      kill(owner);
    } else if (isNew) {
      system.guarded("the loss of the quorum", () -> system.exit(owner, REASON));
    }
  }

  void endGrace() {
    List<Pid> remaining;
    synchronized (this) {
      isInGrace = false;
      remaining = List.copyOf(warned);
      warned.clear();
    }
    remaining.forEach(owner -> ProcessRuntime.of(system).onOverdue(owner, REASON));
    remaining.forEach(this::kill);
  }

  /** Keeps the reason, because a supervisor would restart a child that exits with Killed. */
  private void kill(Pid owner) {
    SignalGateway.of(system).terminate(owner, REASON);
  }
}
