package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.conflict.LockMajority;
import io.roster.node.names.internal.turns.LineTable;
import java.util.Map;
import java.util.Optional;

/** What hosting a lease takes from its node. No method blocks. */
public interface LeaseResources {
  /** Starts a process, whose end is {@link ClientLeaseInput.Exited}. Empty at the limit. */
  Optional<Pid> startProcess();

  /** Who waits for which name. It may lag behind {@link ClientLeaseEffect.ToLines}. */
  LineTable lines();

  default LockMajority majority() {
    return LockMajority.NONE;
  }

  /** The epoch with which {@code process} claims the name, or zero. */
  default long epochOf(ProcessName name, Pid process) {
    return 0;
  }

  /** Why the cluster has no room for another lease. */
  default Optional<String> refusalOfLease() {
    return Optional.empty();
  }

  /** Why it has no room for a name, or for the new metadata of one that the lease has. */
  default Optional<String> refusal(
      ProcessName name, Map<String, String> metadata, boolean isUpdate) {
    return Optional.empty();
  }
}
