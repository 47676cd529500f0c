package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Row;
import java.util.List;

/** What the process of a worker does next. */
public sealed interface Cue {

  Cue WAIT = new Wait();
  Cue SERVE = new Serve();

  /** Nothing, until its next message or {@link Slot.Body#nudge}. */
  record Wait() implements Cue {}

  /** Starts the server, and then calls {@link Slot#started} or {@link Slot#stop}. */
  record Start(Row row) implements Cue {}

  /** Runs the server's code once, and then calls {@link Slot#handled} or {@link Slot#stop}. */
  record Serve() implements Cue {}

  /** Merges these states, and then calls {@link Slot#merged}. */
  record Merge(List<Kept> states) implements Cue {}

  /** Forwards its messages to its successor on another node, and exits. */
  record Move(Pid to) implements Cue {}

  /**
   * Exits, and passes the messages that it has not handled to {@link Slot#exited}. So it does with
   * those whose output was not released, which have left no trace in the store.
   *
   * @param uncertain the messages up to this number may have been stored, and must not run again
   * @param isReplaced whether another process may run already, so that this one must send nothing
   */
  record Exit(ExitReason reason, long uncertain, boolean isReplaced) implements Cue {}
}
