package io.roster.node.admin.internal.registry;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.names.claim.Claim;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A row of {@code GET /leases}. The components are JSON keys.
 *
 * @param key a hash of the secret id
 * @param holder the label, else the token's name, else the address
 * @param holderNode the node whose code has opened it, or empty
 * @param heldHere whether that is the present run of the node that lists it
 * @param node its host
 * @param ageMs -1 if its origin is {@link LeaseOrigin#UNKNOWN}
 * @param owned the number of its names and locks, of which the lists may have only the first
 */
public record ListedLease(
    String key,
    String holder,
    String holderNode,
    boolean heldHere,
    String label,
    String tokenName,
    String address,
    String node,
    long ageMs,
    long ttlMs,
    int owned,
    List<String> names,
    List<String> locks) {

  static ListedLease of(
      LeaseSummary lease, List<ProcessName> owned, int namesMax, long nowMillis, NodeId self) {
    LeaseOrigin origin = lease.origin();
    List<ProcessName> first = owned.stream().limit(namesMax).sorted().toList();
    return new ListedLease(
        lease.key().shown(),
        origin.holder(),
        origin.node(),
        origin.isOf(self),
        origin.label(),
        origin.tokenName(),
        origin.ipAddress(),
        lease.host().name().value(),
        origin.openedMillis() == 0 ? -1 : Math.max(0, nowMillis - origin.openedMillis()),
        TimeUnit.NANOSECONDS.toMillis(lease.ttlNanos()),
        owned.size(),
        first.stream().filter(it -> !Claim.isLock(it)).map(ProcessName::value).toList(),
        first.stream().filter(Claim::isLock).map(ListedLock::nameOf).toList());
  }
}
