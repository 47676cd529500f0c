package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.leases.internal.transfer.WorkWindow;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The requests of leases to this node's name table. */
final class NameRequests {
  /** What all leases of a node restore at a time. Reservations stand in for the rest. */
  private static final int RESTORING_BYTES = 128 << 10;

  /** A name counts as at least this much, so 256 fit. */
  private static final int NAME_BYTES_MIN = RESTORING_BYTES / 256;

  private final WorkWindow restoring;
  private final LeaseRounds rounds;
  private final Consumer<ClientLeaseEffect> effects;
  private final Map<Long, Consumer<ClientLeaseInput.Registered>> pending = new HashMap<>();
  private long lastTicket;

  NameRequests(Consumer<ClientLeaseEffect> effects, LeaseRounds rounds, ProtocolLimits limits) {
    restoring = new WorkWindow(limits.of(RESTORING_BYTES, 1_024));
    this.rounds = rounds;
    this.effects = effects;
  }

  void register(
      ProcessName name,
      Pid process,
      Map<String, String> metadata,
      Mode mode,
      Consumer<ClientLeaseInput.Registered> then) {
    pending.put(++lastTicket, then);
    effects.accept(new ClientLeaseEffect.Register(lastTicket, name, process, metadata, mode));
  }

  /** Runs {@code step} whenever it may restore a name, until it returns false. */
  void restoreInTurn(BooleanSupplier step) {
    restoring.request(step);
  }

  /**
   * Counts a name that is being restored, until a round after the result has run. The new claims
   * share the links with the rounds, so they are made no faster than the links carry them.
   */
  Runnable startRestoring(int bytes) {
    int weight = Math.max(bytes, NAME_BYTES_MIN);
    restoring.take(weight);
    return () -> rounds.confirm(_ -> restoring.giveBack(weight));
  }

  /** Gives a bid the room of one name. A lease can expire while it waits, and a name cannot. */
  Runnable displaceRestore() {
    return startRestoring(NAME_BYTES_MIN);
  }

  /** Needs no reply, because it precedes every later request and question. */
  void unregister(ProcessName name, Pid process) {
    effects.accept(new ClientLeaseEffect.ToNames(new NamesInput.Unregister(0, name, process)));
  }

  /** Gives the claim of {@code process} the metadata of the record. */
  void reserve(LeasedName name, Pid process) {
    effects.accept(
        new ClientLeaseEffect.ToNames(new NamesInput.Reserve(name.reservation(process))));
  }

  void completed(ClientLeaseInput.Registered result) {
    var then = pending.remove(result.ticket());
    if (then != null) {
      then.accept(result);
    }
  }
}
