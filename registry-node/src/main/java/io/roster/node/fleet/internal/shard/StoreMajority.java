package io.roster.node.fleet.internal.shard;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.shard.ShardMessage.Shares;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Finds out whether a majority of the voters uses this node's copies of the memory store. Not
 * thread-safe.
 *
 * <p>A lease is not enough to run workers. It outlasts the start of a split, when writes no longer
 * reach the other side, and it returns before the stores have merged. Nor is the list of the
 * store's members, because a returning node is a member before it has joined its copies. So each
 * node tells the others whether it is ready to work with them.
 */
final class StoreMajority {

  private final ShardNode node;
  private final ShardNode.Host host;
  private final Map<NodeId, Shares> heard = new HashMap<>();
  private final Map<NodeId, Shares> told = new HashMap<>();

  /** The nodes that share this node's store. None while it has no lease. */
  private Set<NodeId> usable = Set.of();

  StoreMajority(ShardNode node, ShardNode.Host host) {
    this.node = node;
    this.host = host;
  }

  void onShares(NodeId peer, Shares shares) {
    heard.put(peer, shares);
  }

  void onLinkUp(NodeId peer) {
    told.remove(peer);
    tellPeers();
  }

  /** Those among the nodes of the store that run the workers. None without a majority. */
  Set<NodeId> select(Set<NodeId> ofStore) {
    heard.keySet().removeIf(peer -> !ofStore.contains(peer) && !host.peers().contains(peer));
    usable = host.voters().map(Voters::isHeld).orElse(true) ? ofStore : Set.of();
    Set<NodeId> ready = Sets.filter(usable, it -> it.equals(node.self) || isReady(it, false));
    return host.voters().map(voters -> voters.isMajority(ready)).orElse(true)
        ? Set.copyOf(Sets.filter(usable, it -> isReady(it, true)))
        : Set.of();
  }

  /** A node without the option says nothing. */
  private boolean isReady(NodeId peer, boolean ifSilent) {
    Shares last = heard.get(peer);
    return last == null ? ifSilent : last.isReady();
  }

  /** Sends what has changed. */
  void tellPeers() {
    host.voters().ifPresent(voters -> tell(voters.isMajority(usable) || node.hasWorkers()));
  }

  private void tell(boolean mayRunWorkers) {
    told.keySet().retainAll(host.peers());
    for (NodeId peer : host.peers()) {
      var now = new Shares(usable.contains(peer), mayRunWorkers);
      if (!now.equals(told.put(peer, now))) {
        var _ = host.send(peer, now);
      }
    }
  }

  /** Whether a node outside the side may still run workers. */
  boolean mayRunWorkers(NodeId peer) {
    Shares last = heard.get(peer);
    boolean hasStopped = last != null && !last.mayRunWorkers() && host.peers().contains(peer);
    return !hasStopped && host.voters().filter(it -> it.mayHoldLease(peer)).isPresent();
  }
}
