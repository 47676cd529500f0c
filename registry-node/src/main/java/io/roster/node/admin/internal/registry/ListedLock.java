package io.roster.node.admin.internal.registry;

import io.roster.core.identity.ProcessName;
import io.roster.node.leases.internal.LeaseDirectory;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.conflict.LockOwners;
import io.roster.node.names.internal.history.ClaimHolder;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.names.internal.turns.LinePlace;
import io.roster.node.names.internal.turns.LineTable;
import java.util.List;

/**
 * A row of {@code GET /locks}. The components are JSON keys.
 *
 * @param node for a lease, its host
 * @param owner a process or thread, or the word "lease"
 * @param holder the holder of that lease, or else the owner
 * @param holderNode see {@link ClaimHolder}, also for the address
 * @param lease the key of that lease, or empty
 * @param waiting how many wait for it
 * @param waiters the first of them, in order
 */
public record ListedLock(
    String lock,
    String node,
    String owner,
    long token,
    String holder,
    String holderNode,
    String holderAddress,
    String lease,
    int waiting,
    List<Waiter> waiters) {

  private static final int WAITERS_MAX = 100;

  /** The values are what the lock will show when it is this waiter's. */
  public record Waiter(
      String node, String holder, String holderNode, String holderAddress, String lease) {
    static Waiter of(LinePlace place, LeaseDirectory leases) {
      String node = place.node().name().value();
      String who = place.waiter().who();
      ClaimHolder holder =
          place.waiter().isLease()
              ? leases.find(who).map(LeaseSummary::holder).orElse(new ClaimHolder("", "", "", who))
              : new ClaimHolder(who, node, "", "");
      return new Waiter(node, holder.name(), holder.node(), holder.address(), holder.lease());
    }
  }

  static ListedLock of(Claim claim, ClaimTable table, LeaseDirectory leases, LineTable lines) {
    ClaimHolder holder = leases.holderOf(claim);
    return new ListedLock(
        nameOf(claim.name()),
        claim.owner().nodeName().value(),
        claim.metadata().getOrDefault(LockOwners.OWNER, ""),
        table.tokenOf(claim),
        holder.name(),
        holder.node(),
        holder.address(),
        holder.lease(),
        lines.count(claim.name()),
        lines.inOrder(claim.name()).limit(WAITERS_MAX).map(it -> Waiter.of(it, leases)).toList());
  }

  static String nameOf(ProcessName lock) {
    return lock.value().substring(Claim.LOCK_PREFIX.length());
  }
}
