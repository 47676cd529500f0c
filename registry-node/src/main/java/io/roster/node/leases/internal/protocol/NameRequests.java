package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The requests of leases to this node's name table. */
final class NameRequests {
  private final Consumer<ClientLeaseEffect> effects;
  private final Map<Long, Consumer<ClientLeaseInput.Registered>> pending = new HashMap<>();
  private long lastTicket;

  NameRequests(Consumer<ClientLeaseEffect> effects) {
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
