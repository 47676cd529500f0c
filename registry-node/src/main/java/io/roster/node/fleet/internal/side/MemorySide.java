package io.roster.node.fleet.internal.side;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.store.NodeTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The side of a cluster with the memory store: the nodes that share its copies. The store splits
 * with the cluster, and each side works.
 */
public sealed class MemorySide implements WorkingSide permits QuorumSide {

  final Host host;

  /** What the peers that have a quorum in their options have said last. */
  final Map<NodeId, SideMessage.Shares> heard = new HashMap<>();

  private final Supplier<NodeTable.Side> ofStore;

  /** The nodes of other sides whose announcements this one has dropped. */
  private final Set<NodeId> unheeded = ConcurrentHashMap.newKeySet();

  private volatile Standing standing = Standing.JOINING;
  private volatile Set<NodeId> nodes = Set.of();
  private long version;
  private boolean isAdmitted;

  /** Set from leaving a side until this node works on the next. */
  private boolean hasStaleHeaders;

  /** {@code ofStore} has the meaning of {@code MemoryPartitions.side}. */
  public MemorySide(Host host, Supplier<NodeTable.Side> ofStore) {
    this.host = host;
    this.ofStore = ofStore;
  }

  @Override
  public Set<NodeId> nodes() {
    return nodes;
  }

  @Override
  public Standing standing() {
    return standing;
  }

  @Override
  public Optional<String> cutOff() {
    return Optional.empty();
  }

  @Override
  public boolean seesAllWorkers() {
    return false;
  }

  /** Until the store has merged, the terms of another side mean nothing here. */
  @Override
  public boolean heeds(NodeId peer) {
    Set<NodeId> own = nodes;
    if (own.isEmpty() || own.contains(peer)) {
      return true;
    }
    unheeded.add(peer);
    return false;
  }

  @Override
  public boolean mayOpen() {
    return standing == Standing.WORKING;
  }

  @Override
  public void admit() {
    isAdmitted = true;
  }

  @Override
  public void onLinkDown(NodeId peer) {
    unheeded.remove(peer);
  }

  @Override
  public void onMessage(NodeId from, SideMessage message) {
    if (message instanceof SideMessage.Shares shares) {
      heard.put(from, shares);
    }
  }

  @Override
  public void tick() {
    NodeTable.Side now = ofStore.get();
    if (now.version() != version) {
      version = now.version();
      leave(Ending.REPLACED);
    }
    Set<NodeId> sharing = isAdmitted ? now.nodes() : Set.of();
    heard.keySet().removeIf(peer -> !sharing.contains(peer) && !host.peers().contains(peer));
    Set<NodeId> next = select(sharing);
    if (!next.equals(nodes)) {
      nodes = next;
      host.onSide(next);
    }
    enter(contains(host.self()) ? Standing.WORKING : Standing.JOINING);
    if (hasStaleHeaders && standing == Standing.WORKING) {
      hasStaleHeaders = false;
      host.readAgain();
      unheeded.addAll(host.peers()); // its copies may have changed their shards
    }
    for (NodeId peer : List.copyOf(unheeded)) {
      if ((next.isEmpty() || next.contains(peer)) && unheeded.remove(peer)) {
        host.askToResend(peer);
      }
    }
  }

  /** Those among the nodes of the store that run the workers. */
  Set<NodeId> select(Set<NodeId> sharing) {
    return Set.copyOf(Sets.filter(sharing, it -> isReady(it, true)));
  }

  /** Runs in each tick. */
  void enter(Standing next) {
    standing = next;
  }

  final void leave(Ending ending) {
    hasStaleHeaders = true;
    host.abandon(ending);
  }

  /** A node without a quorum in its options says nothing. */
  final boolean isReady(NodeId peer, boolean ifSilent) {
    SideMessage.Shares last = heard.get(peer);
    return last == null ? ifSilent : last.isReady();
  }
}
