package io.roster.node.fleet.internal.shard;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the other nodes which shards this one serves, and what it has seen in the store. It
 * collects the changes of one tick, so that they share frames. Confined to its node's thread.
 */
final class ShardAnnouncer {

  private final LocalShards shards;
  private final Router router;
  private final ShardEnvironment host;
  private final List<Ownership> toAnnounce = new ArrayList<>();
  private final List<Ownership> toShare = new ArrayList<>();
  private final List<Ownership> toReportGone = new ArrayList<>();

  ShardAnnouncer(LocalShards shards, Router router, ShardEnvironment host) {
    this.shards = shards;
    this.router = router;
    this.host = host;
  }

  /** Tells a peer that may have missed anything. */
  void announceAllTo(NodeId peer) {
    List<Ownership> open =
        shards.all().stream().filter(Shard::takesEnvelopes).map(Shard::ownership).toList();
    inParts(open).forEach(part -> host.send(peer, new ShardMessage.Owns(part)));
  }

  void announceIfOpen(Ownership ownership) {
    if (shards
        .find(ownership.shard())
        .filter(it -> it.ownership().equals(ownership) && it.takesEnvelopes())
        .isPresent()) {
      toAnnounce.add(ownership);
      router.onOwner(ownership);
    }
  }

  void share(Ownership stored) {
    toShare.add(stored);
  }

  /** The owners answer with an announcement, as this node does for its own shards. */
  void askOwners(List<Ownership> known) {
    toShare.addAll(known);
    toShare.forEach(this::announceIfOpen);
  }

  void reportGone(Ownership declared) {
    toReportGone.add(declared);
  }

  void flush() {
    inParts(toReportGone).forEach(part -> broadcast(new ShardMessage.Gone(part)));
    inParts(toShare).forEach(part -> broadcast(new ShardMessage.Learned(part)));
    inParts(toAnnounce).forEach(part -> broadcast(new ShardMessage.Owns(part)));
    toReportGone.clear();
    toShare.clear();
    toAnnounce.clear();
  }

  private static List<List<Ownership>> inParts(List<Ownership> ownerships) {
    return Lists.partition(List.copyOf(ownerships), WorkerStore.BATCH_MAX);
  }

  void broadcast(ShardMessage message) {
    host.peers().forEach(peer -> host.send(peer, message));
  }
}
