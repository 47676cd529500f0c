package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import java.util.Optional;

/** A supervisor's reply to a request about a child. */
public sealed interface ChildResult {

  record Started(Pid pid) implements ChildResult {}

  /** The child's {@code init} chose not to run. */
  record Ignored() implements ChildResult {}

  /** The child starts when its name is free. */
  record StandingBy(Optional<Pid> holder) implements ChildResult {}

  record Failed(ExitReason reason) implements ChildResult {}

  /** A running process has the child's id or name. */
  record AlreadyStarted(Pid pid) implements ChildResult {}

  /** A stopped child has the same id. */
  record AlreadyPresent() implements ChildResult {}

  /** The child was terminated or deleted. */
  record Done() implements ChildResult {}

  /** A running child cannot be restarted or deleted. */
  record Running() implements ChildResult {}

  /** A restarting or standby child cannot be restarted or deleted. */
  record Restarting() implements ChildResult {}

  record NotFound() implements ChildResult {}

  /** The supervisor is full. */
  record MaxChildren(int childrenMax) implements ChildResult {}

  /** The specification is not valid for this supervisor. */
  record BadSpec(String detail) implements ChildResult {}

  /** The pid of the started child. Throws {@link IllegalStateException} for any other result. */
  default Pid orElseThrow() {
    if (this instanceof Started(Pid pid)) {
      return pid;
    }
    throw new IllegalStateException("expected a child to be started, got: " + this);
  }
}
