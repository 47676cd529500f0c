package io.roster.node.leases.internal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Scheduler;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.leases.internal.protocol.ClientLeaseEffect;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.leases.internal.protocol.ClientLeases;
import io.roster.node.leases.internal.protocol.LeaseResources;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Decides leases in place of {@code ClientLeases}. It runs on the names thread. */
public interface LeaseEngine {

  /** What the engine takes from its node. */
  record Ports(
      LeaseResources resources,
      LeaseSummary.Observer observer,
      Consumer<ClientLeaseEffect> effects) {}

  /** The default mode's machine with its thread, and a live view of the processes of leases. */
  record DefaultMode(ClientLeases machine, Scheduler thread, Set<Pid> processes) {}

  /**
   * Passes inputs to the default mode or to an engine. It gets them on the default mode's thread.
   */
  interface Front {
    void handle(ClientLeaseInput input);

    /** Thread-safe. */
    CompletableFuture<Map<LeaseKey, List<ProcessName>>> namesOf(List<LeaseKey> keys);
  }

  /** Starts the front of a node. */
  interface Factory {
    Front start(Ports ports, DefaultMode first);
  }

  void handle(ClientLeaseInput input);

  /** The names and locks of a lease; none if it has ended. */
  List<ProcessName> namesOf(LeaseKey key);
}
