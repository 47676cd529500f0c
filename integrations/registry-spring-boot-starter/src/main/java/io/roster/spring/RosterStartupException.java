package io.roster.spring;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** The node or client cannot start. The message is written for the user. */
final class RosterStartupException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  RosterStartupException(String message) {
    super(message);
  }

  RosterStartupException(Exception cause) {
    super(cause.getMessage(), cause);
  }

  /** Prints the message instead of the stack traces of all dependent beans. */
  static final class Analyzer extends AbstractFailureAnalyzer<RosterStartupException> {
    @Override
    protected FailureAnalysis analyze(Throwable root, RosterStartupException cause) {
      return new FailureAnalysis("Roster: " + cause.getMessage(), null, cause);
    }
  }
}
