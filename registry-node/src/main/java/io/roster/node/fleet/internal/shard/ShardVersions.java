package io.roster.node.fleet.internal.shard;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells {@link Placement} the highest version that the states in each shard may have. Confined to
 * its node's thread.
 *
 * <p>An owner may write at any moment and then crash, so a shard has the highest version of all its
 * owners so far. Every node sees that by itself while such an owner is linked. Otherwise the nodes
 * tell each other, because two that disagree could each leave a free shard to the other.
 *
 * <p>Nothing is stored. If all nodes have forgotten a shard's version, the first worker that fails
 * to start reveals it. A wrong version misplaces a shard, but never gives it two owners.
 */
final class ShardVersions {

  private final Placement placement;
  private final Directory directory;
  private final DirectorySync sync;
  private final ShardLifecycle lifecycle;
  private final ShardEnvironment host;

  /** The shards whose version the other nodes may not know. */
  private final Set<ShardId> untold = new LinkedHashSet<>();

  private boolean isReviewDue;

  ShardVersions(
      Placement placement,
      Directory directory,
      DirectorySync sync,
      ShardLifecycle lifecycle,
      ShardEnvironment host) {
    this.placement = placement;
    this.directory = directory;
    this.sync = sync;
    this.lifecycle = lifecycle;
    this.host = host;
  }

  /** The directory has put or removed the ownership of this shard. */
  void onOwnership(ShardId shard) {
    Ownership ownership = directory.find(shard).orElse(null);
    if (ownership != null) {
      review(ownership);
    } else if (shard.isDeclared()) {
      placement.forgetVersion(shard);
    }
  }

  /** The nodes, their types or their links may have changed. */
  void reviewAll() {
    isReviewDue = true;
  }

  private void review(Ownership ownership) {
    ShardId shard = ownership.shard();
    ownership.owner().ifPresent(it -> raise(shard, placement.versionOn(it, ownership.type())));
    if (placement.versionOf(shard) > 1) {
      untold.add(shard);
    }
  }

  void raise(ShardId shard, int version) {
    if (placement.raiseVersion(shard, version)) {
      lifecycle.review(shard);
      untold.add(shard);
    }
  }

  /** Must precede the placing of shards. */
  void tick() {
    if (isReviewDue && placement.hasVersions()) {
      directory.all().forEach(this::review);
    }
    isReviewDue = false;
    if (!untold.isEmpty()) {
      Stream<Ownership> shards = untold.stream().flatMap(it -> directory.find(it).stream());
      messagesFor(shards.filter(it -> placement.isMixed(it.type()))).forEach(sync::broadcast);
      untold.clear();
    }
  }

  /** Tells a peer that may have missed anything. */
  void tell(NodeId peer) {
    messagesFor(directory.all().stream()).forEach(message -> host.send(peer, message));
  }

  private List<ShardMessage.Versions> messagesFor(Stream<Ownership> shards) {
    List<ShardId> hidden = shards.filter(this::isHidden).map(Ownership::shard).toList();
    return Lists.partition(hidden, WorkerStore.BATCH_MAX).stream()
        .map(part -> new ShardMessage.Versions(Maps.toMap(part, placement::versionOf)))
        .toList();
  }

  /** Whether another node cannot tell the shard's version from its owner. */
  private boolean isHidden(Ownership ownership) {
    int version = placement.versionOf(ownership.shard());
    return version > 1
        && ownership
            .owner()
            .filter(it -> it.equals(host.self()) || host.peers().contains(it))
            .filter(it -> lifecycle.scopeOf(ownership).contains(it))
            .filter(it -> placement.versionOn(it, ownership.type()) >= version)
            .isEmpty();
  }
}
