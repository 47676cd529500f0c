package io.roster.node.admin.internal.registry;

import io.roster.node.leases.internal.LeaseDirectory;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.ClaimHolder;
import java.util.Map;

/**
 * A row of {@code GET /names}. The components are JSON keys. For a lease, {@code node} and {@code
 * pid} are those of its host. The last four are the {@link ClaimHolder}.
 */
record ListedName(
    String name,
    String node,
    String pid,
    long epoch,
    Map<String, String> metadata,
    String holder,
    String holderNode,
    String holderAddress,
    String lease) {

  static ListedName of(Claim claim, LeaseDirectory leases) {
    ClaimHolder holder = leases.holderOf(claim);
    return new ListedName(
        claim.name().value(),
        claim.owner().nodeName().value(),
        holder.lease().isEmpty() ? holder.name() : claim.owner().toString(), // one copy of a pid
        claim.epoch(),
        claim.metadata(), // packed, so its keys are in order
        holder.name(),
        holder.node(),
        holder.address(),
        holder.lease());
  }

  /** Applies {@code ListQuery.text} without the cost of converting the row to JSON. */
  boolean contains(String text) {
    return name.contains(text)
        || node.contains(text)
        || pid.contains(text)
        || Long.toString(epoch).contains(text)
        || (!metadata.isEmpty() && metadata.values().stream().anyMatch(it -> it.contains(text)))
        || (!lease.isEmpty() && holderContains(text));
  }

  private boolean holderContains(String text) {
    return holder.contains(text)
        || holderNode.contains(text)
        || holderAddress.contains(text)
        || lease.contains(text);
  }
}
