package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import java.util.List;
import java.util.Optional;

/** A problem in a process. */
public sealed interface ProcessReport extends Report {

  /** A process threw an exception. Ancestors and callers are listed nearest first. */
  record Crashed(
      Pid pid,
      String label,
      ExitReason reason,
      List<Pid> ancestors,
      List<Pid> callers,
      Throwable thrown)
      implements ProcessReport {}

  /** A process is dead, but its code ignores the interrupt and keeps running. */
  record Zombie(Pid pid, String label, List<StackTraceElement> stack) implements ProcessReport {}

  /** Reported once each time a mailbox becomes full. */
  record MailboxFull(Pid pid, String label, int lengthMax) implements ProcessReport {}

  /** A server did not handle a message. */
  record UnexpectedMessage(Pid pid, String label, Object message) implements ProcessReport {}

  /** A hook, listener or other callback threw an exception. */
  record CallbackFailed(String what, Throwable thrown) implements ProcessReport {}

  @Override
  default Severity severity() {
    return switch (this) {
      case Crashed crashed -> Severity.ERROR;
      case Zombie zombie -> Severity.ERROR;
      case CallbackFailed callbackFailed -> Severity.ERROR;
      case MailboxFull mailboxFull -> Severity.WARNING;
      case UnexpectedMessage unexpected -> Severity.WARNING;
    };
  }

  @Override
  default Optional<Throwable> cause() {
    return switch (this) {
      case Crashed crash -> Optional.of(crash.thrown());
      case CallbackFailed failure -> Optional.of(failure.thrown());
      case Zombie zombie -> Optional.empty();
      case MailboxFull mailboxFull -> Optional.empty();
      case UnexpectedMessage unexpected -> Optional.empty();
    };
  }
}
