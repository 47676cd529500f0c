package io.roster.node.hazelcast.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Member;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The nodes that this node has declared dead and that have just returned. Thread-safe.
 *
 * <p>Gossip ends a split before Hazelcast has merged. In between, each side keeps using its own
 * records, as it did during the split. A node that was paused has declared nobody dead, so this
 * does not apply to it.
 */
public final class ReturnedNodes {

  /** A merge normally starts within a second. */
  static final Duration GRACE = Duration.ofSeconds(3);

  private static final long STILL_DEAD = Long.MAX_VALUE;

  private final Ticker ticker;

  /** Includes dead nodes, because the list of members shows a return before its event does. */
  private final Map<NodeId, Long> returnedNanos = new ConcurrentHashMap<>();

  public ReturnedNodes(Ticker ticker) {
    this.ticker = ticker;
  }

  public void onDown(NodeId node, List<Member> known) {
    returnedNanos.keySet().retainAll(known.stream().map(Member::id).toList());
    returnedNanos.put(node, STILL_DEAD);
  }

  public void onUp(NodeId node) {
    returnedNanos.replace(node, ticker.nowNanos());
  }

  /** A member that merges or restarts gives up its own records. */
  public void onMerge() {
    returnedNanos.clear();
  }

  /** Whether {@code seen} is a majority of the nodes that have not just returned. */
  public boolean isMostOfOthers(List<Member> gossip, Collection<String> seen) {
    return ViewGuard.isMostOf(
        gossip.stream().filter(member -> !hasJustReturned(member.id())).toList(), seen);
  }

  private boolean hasJustReturned(NodeId node) {
    Long since = returnedNanos.get(node);
    return since != null && (since == STILL_DEAD || ticker.nowNanos() - since < GRACE.toNanos());
  }
}
