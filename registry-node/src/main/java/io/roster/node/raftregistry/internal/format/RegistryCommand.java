package io.roster.node.raftregistry.internal.format;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.WireName;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.FrozenLease;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.names.claim.Claim;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node asks the voters to decide. {@link RegistryFormat} has the rules for changing it.
 *
 * <p>A {@code time} is the proposer's hybrid time, which is the lower bound of new tokens.
 */
public sealed interface RegistryCommand {

  /**
   * The proposer holds the quorum, and its earlier owners have ended. The token is the tenure's.
   */
  record BeginTenure(long time) implements RegistryCommand {}

  /** The proposer has proof that the owners of this tenure have ended. */
  record EndTenure(NodeId node, long tenure) implements RegistryCommand {}

  /** The proposer is leaving, so its leases need other homes. */
  record Drain() implements RegistryCommand {}

  /** For a process of the proposer. Only a transfer has {@code from}. */
  record Register(
      ProcessName name,
      Pid pid,
      Map<String, String> metadata,
      IfTaken ifTaken,
      Optional<Pid> from,
      long time)
      implements RegistryCommand {
    public Register {
      metadata = Claim.checkedMetadata(name, metadata);
    }
  }

  /** The stored form of a registration's mode. */
  enum IfTaken {
    FAIL,
    REPLACE,
    SUPERSEDE,
    TRANSFER,
    UPDATE
  }

  record Unregister(ProcessName name, Pid pid) implements RegistryCommand {}

  record Exit(Pid pid) implements RegistryCommand {}

  /**
   * The proposer becomes the lease's home, where {@code pid} stands for it.
   *
   * @param isCovered whether a founding from any voter's copy would wait for a lease this long.
   *     Only the repetition of a command that was too early says so
   */
  record OpenLease(LeaseKey key, long ttlNanos, LeaseOrigin origin, Pid pid, boolean isCovered)
      implements RegistryCommand {
    public OpenLease(LeaseKey key, long ttlNanos, LeaseOrigin origin, Pid pid) {
      this(key, ttlNanos, origin, pid, false);
    }

    public OpenLease covered() {
      return new OpenLease(key, ttlNanos, origin, pid, true);
    }
  }

  record RenewLeases(List<LeaseKey> keys) implements RegistryCommand {}

  /**
   * Takes a name for a lease, or replaces its metadata.
   *
   * @param isOutOfTurn whether a free name counts as taken
   * @param since the count of releases in the first reply to this wait, or {@link #NO_WAIT}. A
   *     later release of the name by the lease cancels the request
   */
  record Take(
      LeaseKey key,
      ProcessName name,
      Map<String, String> metadata,
      long generation,
      boolean isOutOfTurn,
      long since,
      long time)
      implements RegistryCommand {
    public static final long NO_WAIT = -1;

    public Take {
      metadata = Claim.checkedMetadata(name, metadata);
    }
  }

  record Drop(LeaseKey key, ProcessName name, long generation) implements RegistryCommand {}

  /** Makes the proposer the home, if {@code from} still stands for the lease. */
  record MoveLease(LeaseKey key, Pid from, Pid to) implements RegistryCommand {}

  /** With {@code ifPid}, it has an effect only while that process stands for the lease. */
  record EndLease(LeaseKey key, EndCause cause, String reason, Optional<Pid> ifPid)
      implements RegistryCommand {}

  /** The other holders of the quorum, in a round that the proposer sent when it had this log. */
  record Vouch(List<NodeId> holders) implements RegistryCommand {}

  /** Claims of the proposer's processes, from the default mode. */
  record ImportNames(List<RegistryChange.NameSetTo> names) implements RegistryCommand {}

  /** A lease from the default mode, with some of its {@code total} names. */
  record ImportLease(FrozenLease lease, List<RegistryChange.NameSetTo> names, int total)
      implements RegistryCommand {}

  /** All members and all voters support this version, so the log may use its features. */
  @WireName(RegistryFormat.VERSION_RECORD)
  record RaiseVersion(int version) implements RegistryCommand {}
}
