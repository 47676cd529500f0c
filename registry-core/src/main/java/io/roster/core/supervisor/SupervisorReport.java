package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.process.Report;
import io.roster.core.signal.ExitReason;

/** Events that supervisors log. */
public sealed interface SupervisorReport extends Report {

  /** A child exited unexpectedly or is restarted. */
  record ChildEnded(Pid supervisor, String childId, Pid pid, ExitReason reason, boolean restarted)
      implements SupervisorReport {
    @Override
    public Severity severity() {
      return reason.isRelinquished() ? Severity.INFO : Severity.WARNING;
    }
  }

  record ChildNotStarted(Pid supervisor, String childId, ExitReason reason)
      implements SupervisorReport {
    @Override
    public Severity severity() {
      return Severity.ERROR;
    }
  }

  /** A child exited with an unexpected reason during its shutdown. */
  record ChildStoppedBadly(Pid supervisor, String childId, Pid pid, ExitReason reason)
      implements SupervisorReport {
    @Override
    public Severity severity() {
      return Severity.WARNING;
    }
  }

  /** The restart limit was exceeded, so the supervisor exits. */
  record GaveUp(Pid supervisor, String childId, RestartLimit limit) implements SupervisorReport {
    @Override
    public Severity severity() {
      return Severity.ERROR;
    }
  }
}
