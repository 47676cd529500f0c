package io.roster.node.names.internal.table;

import io.roster.core.identity.NodeId;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * With a quorum, whether a name that the table lacks may have an owner. The names thread writes,
 * and any thread reads.
 *
 * <p>Gossip can declare a node dead while its quorum lease runs. Then the names that went with it
 * are in doubt, until that lease ends or its claims are back. All names are in doubt while this
 * node may itself be the one that is cut off or behind.
 */
public final class Doubts {
  private final ClaimTable table;
  private volatile Set<NodeId> holders = Set.of();
  private final Set<NodeId> unconfirmed = ConcurrentHashMap.newKeySet();
  private volatile long untilNanos = Long.MIN_VALUE;
  private volatile long deathNanos = Long.MIN_VALUE;
  private volatile boolean hasLeader;

  Doubts(ClaimTable table) {
    this.table = table;
  }

  /** Whether the table lacks only recent changes, and what {@link #covers} reports. */
  public boolean isInformed(long nowNanos) {
    return nowNanos < untilNanos && hasLeader;
  }

  /** Until the voters have replied again, the death of a node may be a cut of this one. */
  public boolean hasOutlivedDeaths() {
    return isRenewedSince(deathNanos);
  }

  public boolean isRenewedSince(long nanos) {
    return untilNanos > nanos + TenureTiming.HOLD.toNanos();
  }

  /** Whether the table has caught up with the log as far as this node's present tenure. */
  public boolean hasTenure() {
    return untilNanos != Long.MIN_VALUE;
  }

  public boolean covers(NameSpan span) {
    return table.hides(span, node -> holders.contains(node) || unconfirmed.contains(node));
  }

  /** Whether a node is up, and its names are hidden until it confirms them. */
  public void setUnconfirmed(NodeId node, boolean isUnconfirmed) {
    var _ = isUnconfirmed ? unconfirmed.add(node) : unconfirmed.remove(node);
  }

  public void renewed(long nextUntilNanos, Set<NodeId> otherHolders) {
    holders = otherHolders;
    untilNanos = nextUntilNanos;
  }

  /** Whether this node knows a leader of the log, so that the changes arrive here. */
  public void setHasLeader(boolean next) {
    hasLeader = next;
  }

  public void quorumLost() {
    untilNanos = Long.MIN_VALUE;
  }

  public void memberDown(NodeId node, long nowNanos) {
    if (holders.contains(node)) {
      deathNanos = nowNanos;
    }
  }
}
