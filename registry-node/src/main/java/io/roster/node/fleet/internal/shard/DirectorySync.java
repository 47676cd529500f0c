package io.roster.node.fleet.internal.shard;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Directory} in step with the store and with those of the other nodes. It learns
 * from the store's replies, from reports, and from a regular reading of all ownerships. Its own
 * reports of one tick share frames. Confined to its node's thread.
 */
final class DirectorySync {

  /** How often all ownerships are read: while envelopes wait, and otherwise. */
  private static final long READ_SOON_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long READ_NANOS = Duration.ofSeconds(30).toNanos();

  /** The nodes of a large cluster read less often, so that the store's load stays the same. */
  private static final long READ_NANOS_PER_NODE = Duration.ofSeconds(2).toNanos();

  private final Directory directory;
  private final Router router;
  private final StoreQueue requests;
  private final LocalShards shards;
  private final ShardEnvironment host;
  private final Supplier<ShardLifecycle> lifecycle;

  /** Shards whose ownership is being read, with the generation that was known before. */
  private final Map<ShardId, Long> sought = new HashMap<>();

  private final List<Ownership> toAnnounce = new ArrayList<>();
  private final List<Ownership> toShare = new ArrayList<>();
  private final List<Ownership> toReportGone = new ArrayList<>();

  private final StoreQueue.Kind<Ownership, List<Ownership>> lateRemovals =
      new StoreQueue.Kind<>(
          all -> store -> removeExactly(store, all), (_, gone) -> gone.forEach(this::reportGone));
  private final StoreQueue.Kind<ShardId, List<Ownership>> lookups =
      new StoreQueue.Kind<>(all -> store -> store.headers(all), this::onFound);
  private final StoreQueue.Kind<Boolean, List<Ownership>> readings;

  private boolean hasRead;
  private boolean isReadDue = true;
  private long readNanos;

  DirectorySync(
      Directory directory,
      Router router,
      StoreQueue requests,
      LocalShards shards,
      ShardEnvironment host,
      Supplier<ShardLifecycle> lifecycle) {
    this.directory = directory;
    this.router = router;
    this.requests = requests;
    this.shards = shards;
    this.host = host;
    this.lifecycle = lifecycle;
    readings = new StoreQueue.Kind<>(_ -> host::readHeaders, (_, all) -> onRead(all));
  }

  boolean hasRead() {
    return hasRead;
  }

  boolean isSeeking(ShardId shard) {
    return sought.containsKey(shard);
  }

  void readSoon() {
    isReadDue = true;
  }

  /** Clears {@link #hasRead}, so that nothing is opened until all ownerships are read again. */
  void readAgain() {
    hasRead = false;
    isReadDue = true;
  }

  /** The database has lost writes, and all shards were taken from their owners. */
  void onGoneBack() {
    directory.clearTombstones();
    readAgain();
    // A node of any version then reads all ownerships.
    broadcast(new ShardMessage.Resend());
  }

  /** Reads all ownerships if that is due. Envelopes are {@code waiting} for these shards. */
  void tick(List<ShardId> waiting, long now) {
    waiting.forEach(this::onHolding);
    long readAfter =
        waiting.isEmpty()
            ? Math.max(READ_NANOS, READ_NANOS_PER_NODE * host.side().nodes().size())
            : READ_SOON_NANOS;
    boolean isDue = isReadDue || now - readNanos >= readAfter;
    if (isDue && !directory.isReading() && host.isStoreStarted()) {
      isReadDue = false;
      // The router may have missed their announcements. Sharing makes each owner repeat them.
      waiting.forEach(shard -> directory.find(shard).ifPresent(toShare::add));
      toShare.forEach(this::announceIfOpen);
      directory.beginReading();
      requests.add(readings, true, true);
    }
  }

  private void onRead(List<Ownership> stored) {
    hasRead = true;
    readNanos = host.nowNanos();
    directory.endReading(stored).forEach(this::onChanged);
    List<Ownership> rewound = directory.all().stream().filter(router::rewind).toList();
    if (!rewound.isEmpty()) {
      rewound.forEach(this::announceIfOpen);
      broadcast(new ShardMessage.Resend());
    }
  }

  /**
   * Envelopes wait for a shard. A declared worker may not exist. While the router is paused, a
   * lookup could overtake the declaration.
   */
  void onHolding(ShardId shard) {
    if (shard.isDeclared() && directory.find(shard).isEmpty() && !router.isPaused()) {
      seek(shard);
    }
  }

  void seek(ShardId shard) {
    long known = directory.find(shard).map(Ownership::generation).orElse(0L);
    if (sought.putIfAbsent(shard, known) == null) {
      requests.add(lookups, shard, shard);
    }
  }

  private void onFound(List<ShardId> asked, List<Ownership> stored) {
    Map<ShardId, Ownership> current = Maps.uniqueIndex(stored, Ownership::shard);
    for (ShardId id : asked) {
      onStored(id, current.get(id), requireNonNull(sought.remove(id)));
    }
  }

  /**
   * Takes what the store has just said about a shard, and tells the other nodes.
   *
   * @param generation the one that this node knew when it asked
   */
  void onStored(ShardId id, @Nullable Ownership ownership, long generation) {
    long answered = ownership == null ? generation : ownership.generation();
    if (directory
        .find(id)
        .filter(it -> it.generation() != generation && it.generation() != answered)
        .isPresent()) {
      seek(id); // it was declared again while the answer was on its way
      return;
    }
    if (ownership != null && directory.hasTombstone(ownership)) {
      removeStopped(ownership); // the node that has stopped it may have failed
    } else if (ownership != null) {
      directory.put(ownership);
      share(ownership);
    } else if (id.isDeclared()) {
      directory
          .find(id)
          .filter(it -> host.side().seesAllWorkers() || it.isOwnedBy(host.self()))
          .ifPresent(this::reportGone);
      directory.remove(id);
    } else {
      directory.remove(id);
    }
    onChanged(id);
  }

  void learn(Ownership ownership) {
    if (directory.merge(ownership)) {
      onChanged(ownership.shard());
    }
  }

  /** Another node takes envelopes for these shards. */
  void onAnnounced(List<Ownership> ownerships) {
    ownerships.forEach(this::learn);
    ownerships.stream().filter(it -> !directory.hasTombstone(it)).forEach(router::onOwner);
    // The report is late, or a merge of the store has dropped the term that this node knows.
    isReadDue |= ownerships.stream().anyMatch(directory::knowsLaterTerm);
  }

  void onGone(Ownership ownership) {
    if (directory.markStopped(ownership)) {
      router.suspend(ownership.shard());
      lifecycle.get().onStopped(ownership.shard());
    }
  }

  private void onChanged(ShardId id) {
    lifecycle.get().onOwnership(id);
    if (id.isDeclared() && directory.find(id).isEmpty()) {
      router.remove(id);
    }
  }

  /** Deletes a declared worker that is known as stopped, but is still in the store. */
  void removeStopped(Ownership ownership) {
    requests.add(lateRemovals, ownership.shard(), ownership);
  }

  static List<Ownership> removeExactly(WorkerStore store, List<Ownership> workers)
      throws StoreException {
    store.remove(workers);
    return workers;
  }

  // Reports to the other nodes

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
