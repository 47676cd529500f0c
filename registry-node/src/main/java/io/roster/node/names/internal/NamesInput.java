package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** An input of a {@link NameTable}. */
public sealed interface NamesInput {
  /** Registers a local process. The sender must report its exit with {@link Exited}. */
  record Register(
      long request,
      ProcessName name,
      Pid pid,
      Map<String, String> metadata,
      Mode mode,
      long hybridTime,
      long deadlineNanos)
      implements NamesInput {}

  record Unregister(long request, ProcessName name, Pid pid) implements NamesInput {}

  record Exited(Pid pid) implements NamesInput {}

  record Received(NodeId from, NamesMessage message) implements NamesInput {}

  /** Sends the changes now, because a message that refers to them follows. */
  record Flush() implements NamesInput {}

  record LinkUp(NodeId peer) implements NamesInput {}

  record LinkDown(NodeId peer) implements NamesInput {}

  record MemberUp(NodeId node) implements NamesInput {}

  record MemberDown(NodeId node) implements NamesInput {}

  /** The result of a {@link NamesEffect.Submit}. */
  record Stored(long ticket, StoreAnswer answer) implements NamesInput {}

  /** The store may have lost the records of the affected names. */
  record StoreRepaired(Predicate<ProcessName> affected) implements NamesInput {}

  record Scanned(List<StoredName.Held> held) implements NamesInput {}

  /** An input of the quorum's gate, which wraps the table. */
  non-sealed interface ForGate extends NamesInput {}

  /** What a registration does if the name is taken. */
  sealed interface Mode {
    /** Fails. */
    record Unique() implements Mode {}

    /** Replaces any owner. */
    record Replace() implements Mode {}

    /** Replaces an owner with a smaller fence. */
    record Supersede() implements Mode {}

    /** Replaces only {@code from}, and fails if the name is free. */
    record Transfer(Pid from) implements Mode {}
  }
}
