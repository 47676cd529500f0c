package io.roster.core.process;

import io.roster.core.signal.ExitReason;

/** Unwinds the stack of a process that exits. Code that catches it must rethrow it. */
public final class ProcessExit extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient ExitReason reason;

  public ProcessExit(ExitReason reason) {
    super("exit: " + reason, null, false, false);
    ExitReason.check(reason);
    this.reason = reason;
  }

  public ExitReason reason() {
    return reason;
  }
}
