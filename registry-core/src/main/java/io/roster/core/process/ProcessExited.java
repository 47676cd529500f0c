package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;

/** Thrown when the code of a dead process calls Roster. Let it propagate. */
public final class ProcessExited extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient ExitReason reason;

  public ProcessExited(Pid pid, ExitReason reason) {
    super("process " + pid + ": already exited: " + reason, null, false, false);
    this.reason = reason;
  }

  public ExitReason reason() {
    return reason;
  }
}
