package io.roster.node.admin.internal.registry;

import io.roster.core.identity.ProcessName;
import io.roster.node.leases.internal.LeaseDirectory;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimTable;

/**
 * A row of {@code GET /locks}. The components are JSON keys.
 *
 * @param owner a process or thread, or the word "lease"
 * @param holder the holder of that lease, or else the owner
 * @param lease the key of that lease, or empty
 */
record ListedLock(String lock, String node, String owner, long token, String holder, String lease) {

  static ListedLock of(Claim claim, ClaimTable table, LeaseDirectory leases) {
    var lease = leases.find(claim.owner());
    String owner = claim.metadata().getOrDefault("owner", "");
    return new ListedLock(
        nameOf(claim.name()),
        claim.owner().nodeName().value(),
        owner,
        table.tokenOf(claim),
        lease.map(it -> it.origin().holder()).orElse(owner),
        lease.map(it -> it.key().shown()).orElse(""));
  }

  static String nameOf(ProcessName lock) {
    return lock.value().substring(Claim.LOCK_PREFIX.length());
  }
}
