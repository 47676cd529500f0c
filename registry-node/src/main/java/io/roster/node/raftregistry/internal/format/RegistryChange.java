package io.roster.node.raftregistry.internal.format;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.WireName;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.names.claim.RegistrationId;
import java.util.Map;
import java.util.Optional;

/** What all nodes learn of a decision. {@link RegistryFormat} has the rules for changing it. */
public sealed interface RegistryChange {

  record TenureSet(NodeId node, long tenure, boolean isLeaving) implements RegistryChange {}

  /** Frees the names of the node's processes. Its leases stay. */
  record TenureEnded(NodeId node) implements RegistryChange {}

  /**
   * The {@code token} is that of a lease's grant, and zero for the name of a process. The {@code
   * number} of the registration is zero if it is the epoch, as it is unless the name was imported.
   */
  record NameSetTo(
      ProcessName name,
      Pid owner,
      long epoch,
      long since,
      long token,
      Optional<RegistrationId> replaces,
      Map<String, String> metadata,
      long number)
      implements RegistryChange {
    public NameSetTo(
        ProcessName name,
        Pid owner,
        long epoch,
        long since,
        long token,
        Optional<RegistrationId> replaces,
        Map<String, String> metadata) {
      this(name, owner, epoch, since, token, replaces, metadata, 0);
    }
  }

  record NameFreed(ProcessName name) implements RegistryChange {}

  /** Frees the names of the process. */
  record OwnerExited(Pid pid) implements RegistryChange {}

  /** {@code pid} stands for the lease during this tenure of its node. */
  record LeaseOpened(LeaseKey key, long ttlNanos, LeaseOrigin origin, Pid pid, long tenure)
      implements RegistryChange {}

  /** The lease's names get consecutive epochs, in their order. */
  record LeaseMoved(LeaseKey key, Pid pid, long tenure, long firstEpoch)
      implements RegistryChange {}

  /** Cancels the lease's waits for the name, and frees it if the lease has it. */
  record LeaseReleased(LeaseKey key, ProcessName name) implements RegistryChange {}

  /** Frees the lease's names. */
  record LeaseEnded(LeaseKey key, EndCause cause, String reason) implements RegistryChange {}

  /** A snapshot begins with it, unless the log has its first version. */
  @WireName(RegistryFormat.VERSION_RECORD)
  record VersionSet(int version) implements RegistryChange {}
}
