package io.roster.core.process;

import java.util.Optional;

/**
 * A structured event for operators. Logged by default; see {@link ProcessSystem.Builder#reporter}.
 */
public interface Report {

  enum Severity {
    INFO,
    WARNING,
    ERROR
  }

  Severity severity();

  default Optional<Throwable> cause() {
    return Optional.empty();
  }
}
