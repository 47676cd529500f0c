package io.roster.node.leases.internal;

import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.leases.internal.protocol.ClientLeaseEffect;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.leases.internal.protocol.LeaseResources;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Decides leases in place of {@code ClientLeases}. It runs on the names thread. */
public interface LeaseEngine {

  /** What the engine takes from its node. */
  record Ports(
      LeaseResources resources,
      LeaseSummary.Observer observer,
      Consumer<ClientLeaseEffect> effects) {}

  /** An extension of the process system, to be installed before the leases start. */
  record Choice(Function<Ports, Optional<LeaseEngine>> create) {
    static Choice of(ProcessSystem system) {
      return system.extension(Choice.class, () -> new Choice(_ -> Optional.empty()));
    }
  }

  void handle(ClientLeaseInput input);

  /** The names and locks of a lease; none if it has ended. */
  List<ProcessName> namesOf(LeaseKey key);
}
