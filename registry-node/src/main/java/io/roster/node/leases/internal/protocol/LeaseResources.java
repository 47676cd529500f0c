package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.Pid;
import java.util.Optional;

/** What hosting a lease takes from its node. No method blocks. */
public interface LeaseResources {
  /** Starts a process, whose end is {@link ClientLeaseInput.Exited}. Empty at the limit. */
  Optional<Pid> startProcess();

  boolean hasRoom(long bytes);

  /** Counts bytes in the budget, whether or not they fit. Negative ones are given back. */
  void charge(long bytes);
}
