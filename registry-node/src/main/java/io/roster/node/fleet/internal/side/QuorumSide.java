package io.roster.node.fleet.internal.side;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.net.wire.FailurePhrases;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The side of a cluster with the memory store and a quorum. It works only while a majority of the
 * voters uses its copies.
 *
 * <p>A lease is not enough to run workers. It outlasts the start of a split, when writes no longer
 * reach the other side, and it returns before the stores have merged. Nor is the list of the
 * store's members, because a returning node is a member before it has joined its copies. So each
 * node tells the others whether it is ready to work with them.
 */
public final class QuorumSide extends MemorySide {

  private final Supplier<NodeTable.Side> ofStore;
  private final Voters voters;
  private final Map<NodeId, SideMessage.Shares> told = new HashMap<>();

  /** The nodes that share this node's store. None while it has no lease. */
  private Set<NodeId> usable = Set.of();

  /** Any thread calls {@code ofStore}. */
  public QuorumSide(Host host, Supplier<NodeTable.Side> ofStore, Voters voters) {
    super(host, ofStore);
    this.ofStore = ofStore;
    this.voters = voters;
  }

  @Override
  public Optional<String> cutOff() {
    // Users learn of a new lease before this node's thread does.
    return standing() != Standing.OUTSIDE || voters.isHeld()
        ? Optional.empty()
        : Optional.of(FailurePhrases.cutOff(host.self().name()) + ": it has no quorum");
  }

  @Override
  public String describeJoining() {
    return "does not share the store with a majority of the voters";
  }

  /** If any side has the quorum, it is among the failed members. */
  @Override
  public Optional<Set<NodeId>> redirect(Set<NodeId> failed) {
    return failed.isEmpty() ? Optional.empty() : Optional.of(failed);
  }

  @Override
  public boolean mayRun() {
    return voters.isHeld();
  }

  /** Asks the store itself: once it has dropped the other side, writes succeed without it. */
  @Override
  public boolean mayAcknowledge() {
    return voters.isHeld() && voters.isMajority(ofStore.get().nodes());
  }

  @Override
  public boolean awaits(NodeId lost) {
    SideMessage.Shares last = heard.get(lost);
    boolean hasStopped = last != null && !last.mayRunWorkers() && host.peers().contains(lost);
    return !contains(lost) && !hasStopped && voters.mayHoldQuorum(lost);
  }

  /** By then, a worker that has lost the quorum has been killed. */
  @Override
  public Duration exitWait() {
    return TenureTiming.GRACE.multipliedBy(2);
  }

  @Override
  public void onLinkUp(NodeId peer) {
    told.remove(peer);
    tellPeers();
  }

  @Override
  Set<NodeId> select(Set<NodeId> sharing) {
    usable = voters.isHeld() ? sharing : Set.of();
    Set<NodeId> ready = Sets.filter(usable, it -> it.equals(host.self()) || isReady(it, false));
    return voters.isMajority(ready) ? super.select(usable) : Set.of();
  }

  /**
   * With a lease but no majority in its store, a node holds messages: the stores may be merging.
   */
  @Override
  void enter(Standing next) {
    super.enter(next == Standing.WORKING || voters.isHeld() ? next : Standing.OUTSIDE);
    if (next != Standing.WORKING) {
      leave(Ending.QUORUM_LOST);
    }
    tellPeers();
  }

  /** Sends what has changed. */
  private void tellPeers() {
    boolean mayRunWorkers = voters.isMajority(usable) || host.hasWorkers();
    told.keySet().retainAll(host.peers());
    for (NodeId peer : host.peers()) {
      var now = new SideMessage.Shares(usable.contains(peer), mayRunWorkers);
      if (!now.equals(told.put(peer, now))) {
        host.send(peer, now);
      }
    }
  }
}
