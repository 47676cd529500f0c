package io.roster.node.names.internal.table;

import io.roster.core.identity.NodeId;
import io.roster.node.names.claim.Claim;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * With a quorum, whether a name that the table lacks may have an owner. The quorum's gate writes,
 * and any thread reads.
 *
 * <p>Gossip can declare a node dead while its quorum lease runs. Then the names that went with it
 * are in doubt, until that lease ends or its claims are back. All names are in doubt while this
 * node may itself be the one that is cut off or behind.
 */
public final class Doubts {
  private final ClaimTable table;
  private final LostNames lost;

  /** The holders whose claims this node has not caught up with since its tenure began. */
  private final Set<NodeId> unknown = ConcurrentHashMap.newKeySet();

  private volatile long untilNanos = Long.MIN_VALUE;
  private volatile long deathNanos = Long.MIN_VALUE;
  private volatile Reach reach = Reach.MINORITY;
  private boolean wasLost;

  /** The holders whose changes arrive here. */
  public enum Reach {
    ALL,
    /** Not all, but a majority of the voters, so the fault is probably elsewhere. */
    MAJORITY,
    MINORITY
  }

  Doubts(ClaimTable table) {
    this.table = table;
    lost = new LostNames(table.limits.of(LostNames.BYTES_MAX, 2_048));
  }

  /** Ask before and after reading the table, because it can change in between. */
  public boolean isCertain(NameSpan span, long nowNanos) {
    return isInformed(nowNanos) && hasOutlivedDeaths() && !covers(span);
  }

  /** Whether the table lacks only recent changes, and what {@link #covers} reports. */
  public boolean isInformed(long nowNanos) {
    return nowNanos < untilNanos && reach != Reach.MINORITY && unknown.isEmpty();
  }

  /** Until the voters have replied again, the death of a node may be a cut of this one. */
  public boolean hasOutlivedDeaths() {
    return isRenewedSince(deathNanos);
  }

  public boolean isRenewedSince(long nanos) {
    return untilNanos > nanos + TenureTiming.HOLD.toNanos();
  }

  public Reach reach() {
    return reach;
  }

  /** The rows come first, because the sweep records a name before it removes its row. */
  public boolean covers(NameSpan span) {
    return table.hides(span, lost::mayHold)
        || table.hidesReserved(span)
        || lost.covers(span, _ -> true, name -> table.owner(name) == null);
  }

  public void renewed(long nextUntilNanos, Set<NodeId> holders) {
    if (untilNanos == Long.MIN_VALUE) {
      holders.stream().filter(it -> wasLost || !table.isComplete(it)).forEach(unknown::add);
    }
    unknown.retainAll(holders);
    lost.follow(holders);
    untilNanos = nextUntilNanos;
  }

  public void setReach(Reach next) {
    reach = next;
  }

  public void quorumLost() {
    untilNanos = Long.MIN_VALUE;
    wasLost = true;
  }

  public void memberDown(NodeId node, long nowNanos) {
    if (lost.mayHold(node)) {
      deathNanos = nowNanos;
    }
  }

  /** A reserved name stays in the table, until its lease says that it is gone. */
  public void removed(Claim claim) {
    NodeId node = claim.owner().node();
    if (!table.isComplete(node) && table.reservations.of(claim.name().value()).isEmpty()) {
      lost.add(node, claim.name().value());
    }
  }

  /** The table has the claims of {@code node}. */
  public void caughtUp(NodeId node) {
    unknown.remove(node);
    lost.forget(node);
  }
}
