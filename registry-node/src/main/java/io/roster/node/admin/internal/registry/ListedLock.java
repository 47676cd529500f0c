package io.roster.node.admin.internal.registry;

import io.roster.core.identity.ProcessName;
import io.roster.node.leases.internal.LeaseDirectory;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.names.internal.turns.LinePlace;
import io.roster.node.names.internal.turns.LineTable;
import java.util.List;

/**
 * A row of {@code GET /locks}. The components are JSON keys.
 *
 * @param owner a process or thread, or the word "lease"
 * @param holder the holder of that lease, or else the owner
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
    String lease,
    int waiting,
    List<Waiter> waiters) {

  private static final int WAITERS_MAX = 100;

  /** {@code holder} and {@code lease} are what the lock will show when it is this waiter's. */
  public record Waiter(String node, String holder, String lease) {
    static Waiter of(LinePlace place, LeaseDirectory leases) {
      String node = place.node().name().value();
      String who = place.waiter().who();
      return place.waiter().isLease()
          ? new Waiter(node, leases.find(who).map(it -> it.origin().holder()).orElse(""), who)
          : new Waiter(node, who, "");
    }
  }

  static ListedLock of(Claim claim, ClaimTable table, LeaseDirectory leases, LineTable lines) {
    var lease = leases.find(claim.owner());
    String owner = claim.metadata().getOrDefault("owner", "");
    return new ListedLock(
        nameOf(claim.name()),
        claim.owner().nodeName().value(),
        owner,
        table.tokenOf(claim),
        lease.map(it -> it.origin().holder()).orElse(owner),
        lease.map(it -> it.key().shown()).orElse(""),
        lines.count(claim.name()),
        lines.inOrder(claim.name()).limit(WAITERS_MAX).map(it -> Waiter.of(it, leases)).toList());
  }

  static String nameOf(ProcessName lock) {
    return lock.value().substring(Claim.LOCK_PREFIX.length());
  }
}
