package io.roster.node.fleet.internal.activation;

import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Row;
import java.util.List;

/** What the process of a worker may do next. */
public sealed interface NextStep {
  NextStep WAIT = new Wait();
  NextStep SERVE = new Serve();

  /** Nothing, until its next message. */
  record Wait() implements NextStep {}

  /** Starts the server. {@code isRetry} tells that the row was lost at the last attempt. */
  record Start(Row row, boolean isRetry) implements NextStep {}

  /** Restarts the server, handles one message or timer, or sends the outbox. */
  record Serve() implements NextStep {}

  /** Merges the states from the other side of a split. */
  record Merge(List<Kept> states) implements NextStep {}

  /**
   * Exits, and leaves to its successor or the next activation the messages that have left no trace
   * in the store.
   *
   * @param uncertain the steps up to this number may have been stored, and must not run again
   * @param isReplaced whether another process may run already, so that this one must send nothing
   */
  record Exit(Ending ending, long uncertain, boolean isReplaced) implements NextStep {}
}
