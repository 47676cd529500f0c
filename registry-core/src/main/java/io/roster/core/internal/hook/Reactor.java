package io.roster.core.internal.hook;

import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;

/**
 * The callbacks of a process that has a thread only while it has messages. {@code GenServer} is
 * built on it. Callbacks run one at a time and may block. An exception crashes the process.
 */
public interface Reactor {

  sealed interface Reaction {

    Reaction CONTINUE = new Continue();

    record Continue() implements Reaction {}

    record Stop(ExitReason reason) implements Reaction {
      public Stop {
        ExitReason.check(reason);
      }
    }
  }

  /** Called before the first message. */
  Reaction begin(ProcessContext self) throws Exception;

  /** Handles a user message, a {@link Signal.Down} or a trapped {@link Signal.Exit}. */
  Reaction on(Object item) throws Exception;

  /**
   * Called before the process exits, unless it is killed or gets an untrapped exit signal. An
   * exception replaces the exit reason.
   */
  void end(ExitReason reason) throws Exception;

  /** Called after names are released and links and monitors have fired. Must not block. */
  void ended(ExitReason reason);

  String label();

  /** The state for debugging. Called between two messages. */
  Object state();
}
