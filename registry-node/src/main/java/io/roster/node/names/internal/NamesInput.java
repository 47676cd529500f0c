package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.names.internal.table.Reservations;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** An input of a {@link NameTable}. */
public sealed interface NamesInput {

  /** What the registry on the voters' log handles too. */
  sealed interface Common extends NamesInput {}

  /** Registers a local process. The sender must report its exit with {@link Exited}. */
  record Register(
      long request,
      ProcessName name,
      Pid pid,
      Map<String, String> metadata,
      Mode mode,
      long hybridTime,
      long deadlineNanos)
      implements Common {}

  record Unregister(long request, ProcessName name, Pid pid) implements Common {}

  record Exited(Pid pid) implements Common {}

  record Received(NodeId from, NamesMessage message) implements Common {}

  /** Sends the changes now, because a message that refers to them follows. */
  record Flush() implements NamesInput {}

  record LinkUp(NodeId peer) implements NamesInput {}

  record LinkDown(NodeId peer) implements NamesInput {}

  record MemberUp(NodeId node) implements Common {}

  record MemberDown(NodeId node) implements Common {}

  /** The result of a {@link NamesEffect.Submit}. */
  record Stored(long ticket, StoreAnswer answer) implements NamesInput {}

  /** The store may have lost the records of the affected names. */
  record StoreRepaired(Predicate<ProcessName> affected) implements NamesInput {}

  record Scanned(List<StoredName.Held> held) implements NamesInput {}

  /** What the leases of clients tell the table. See {@code Reservations}. */
  sealed interface FromLeases extends NamesInput {}

  /** A local claim of the same process gets the metadata of the reservation. */
  record Reserve(Claim reservation) implements FromLeases {}

  /** {@code cause} and {@code detail} are for the history. */
  record Unreserve(Claim reservation, OwnerEnd cause, String detail) implements FromLeases {}

  /** What a remote process is to its lease. A retirement precedes the lease's reservations. */
  record Stands(Pid process, Reservations.Standing standing) implements FromLeases {}

  /** Whether this node and {@code peer} have exchanged their records since their link came up. */
  record Merged(NodeId peer, boolean isMerged) implements FromLeases {}

  /** What a registration does if the name is taken. */
  sealed interface Mode {
    /** Whether a reservation with this token makes the registration fail. Zero means none. */
    default boolean yieldsTo(long token) {
      return switch (this) {
        case Unique _, Supersede _ -> token > 0;
        case Restore(Claim reservation) -> token > reservation.epoch();
        case Replace _, Transfer _, Update _ -> false;
      };
    }

    /** Fails. */
    record Unique() implements Mode {}

    /** Replaces any owner. */
    record Replace() implements Mode {}

    /** Replaces an owner with a smaller fence. */
    record Supersede() implements Mode {}

    /** Replaces only {@code from}, and fails if the name is free. */
    record Transfer(Pid from) implements Mode {}

    /** Replaces the metadata if the process is the owner, and fails otherwise. */
    record Update() implements Mode {}

    /** Continues the tenure of a lease's reservation. Replaces only a retired process. */
    record Restore(Claim reservation) implements Mode {}
  }
}
