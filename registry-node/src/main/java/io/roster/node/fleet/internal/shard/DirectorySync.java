package io.roster.node.fleet.internal.shard;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Directory} current, from the store's replies, other nodes' reports and a regular
 * reading of all headers. Confined to its node's thread.
 */
final class DirectorySync {

  /** How often all headers are read: while envelopes wait, and otherwise. */
  private static final long READ_SOON_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long READ_NANOS = Duration.ofSeconds(30).toNanos();

  /** The nodes of a large cluster read less often, so that the store's load stays the same. */
  private static final long READ_NANOS_PER_NODE = Duration.ofSeconds(2).toNanos();

  /** Acts on the changes of the directory. */
  interface Listener {

    /** The header of this shard is new, or gone. */
    void onHeader(ShardId id);

    /** This declared worker was stopped. */
    void onStopped(ShardId id);
  }

  private final Directory directory;
  private final Router router;
  private final StoreQueue requests;
  private final ShardAnnouncer announcer;
  private final ShardEnvironment host;
  private final Supplier<Listener> listener;

  /** Shards whose header is being read, with the generation that was known before. */
  private final Map<ShardId, Long> sought = new HashMap<>();

  private final StoreQueue.Kind<Header, List<Header>> lateRemovals =
      new StoreQueue.Kind<>(
          all -> store -> removeExactly(store, all), (_, gone) -> onRemoved(gone));
  private final StoreQueue.Kind<ShardId, List<Header>> lookups =
      new StoreQueue.Kind<>(all -> store -> store.headers(all), this::onFound);
  private final StoreQueue.Kind<Boolean, List<Header>> readings =
      new StoreQueue.Kind<>(_ -> this::readHeaders, (_, all) -> onRead(all));

  private boolean hasRead;
  private boolean isReadDue = true;
  private long readNanos;

  DirectorySync(
      Directory directory,
      Router router,
      StoreQueue requests,
      ShardAnnouncer announcer,
      ShardEnvironment host,
      Supplier<Listener> listener) {
    this.directory = directory;
    this.router = router;
    this.requests = requests;
    this.announcer = announcer;
    this.host = host;
    this.listener = listener;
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

  /** Clears {@link #hasRead}, so that nothing is opened until all headers are read again. */
  void readAgain() {
    hasRead = false;
    isReadDue = true;
  }

  /** The database has lost writes, and all shards were taken from their owners. */
  void onGoneBack() {
    directory.clearTombstones();
    readAgain();
    // A node of any version then reads all headers.
    announcer.broadcast(new ShardMessage.Resend());
  }

  /** Reads all headers if that is due. Envelopes are {@code waiting} for these shards. */
  void tick(List<ShardId> waiting, long now) {
    waiting.forEach(this::onHolding);
    long readAfter =
        waiting.isEmpty()
            ? Math.max(READ_NANOS, READ_NANOS_PER_NODE * host.side().nodes().size())
            : READ_SOON_NANOS;
    if (!directory.isReading() && (isReadDue || now - readNanos >= readAfter)) {
      isReadDue = false;
      // The router may have missed their announcements.
      announcer.askOwners(waiting.stream().flatMap(it -> directory.find(it).stream()).toList());
      directory.beginReading();
      requests.add(readings, true, true);
    }
  }

  private List<Header> readHeaders(WorkerStore store) throws StoreException {
    return host.readHeaders(store);
  }

  private void onRead(List<Header> stored) {
    hasRead = true;
    readNanos = host.nowNanos();
    directory.endReading(stored).forEach(this::onChanged);
    if (directory.all().stream().filter(router::rewind).count() > 0) {
      announcer.broadcast(new ShardMessage.Resend());
    }
  }

  /** Envelopes wait for a shard. A declared worker may not exist. */
  void onHolding(ShardId shard) {
    if (shard.isDeclared() && directory.find(shard).isEmpty()) {
      seek(shard);
    }
  }

  void seek(ShardId shard) {
    long known = directory.find(shard).map(Header::generation).orElse(0L);
    if (sought.putIfAbsent(shard, known) == null) {
      requests.add(lookups, shard, shard);
    }
  }

  private void onFound(List<ShardId> asked, List<Header> stored) {
    Map<ShardId, Header> current = Maps.uniqueIndex(stored, Header::shard);
    for (ShardId id : asked) {
      onStored(id, current.get(id), requireNonNull(sought.remove(id)));
    }
  }

  /**
   * Takes what the store has just said about a shard, and tells the other nodes.
   *
   * @param generation the one that this node knew when it asked
   */
  void onStored(ShardId id, @Nullable Header header, long generation) {
    long answered = header == null ? generation : header.generation();
    if (directory
        .find(id)
        .filter(it -> it.generation() != generation && it.generation() != answered)
        .isPresent()) {
      seek(id); // it was declared again while the answer was on its way
      return;
    }
    if (header != null && directory.hasTombstone(header)) {
      removeStopped(header); // the node that has stopped it may have failed
    } else if (header != null) {
      directory.put(header);
      announcer.share(header);
    } else if (id.isDeclared()) {
      directory
          .find(id)
          .filter(it -> host.side().seesAllWorkers() || it.isOwnedBy(host.self()))
          .ifPresent(announcer::reportGone);
      directory.remove(id);
    } else {
      directory.remove(id);
    }
    onChanged(id);
  }

  void learn(Header header) {
    if (directory.merge(header)) {
      onChanged(header.shard());
    }
  }

  /** Another node takes envelopes for these shards. */
  void onAnnounced(List<Header> ownerships) {
    ownerships.forEach(this::learn);
    ownerships.stream().filter(it -> !directory.hasTombstone(it)).forEach(router::onOwner);
  }

  void onGone(Header header) {
    if (directory.markStopped(header)) {
      router.suspend(header.shard());
      listener.get().onStopped(header.shard());
    }
  }

  private void onChanged(ShardId id) {
    listener.get().onHeader(id);
    if (id.isDeclared() && directory.find(id).isEmpty()) {
      router.remove(id);
    }
  }

  /** Deletes a declared worker that is known as stopped, but is still in the store. */
  void removeStopped(Header header) {
    requests.add(lateRemovals, header.shard(), header);
  }

  static List<Header> removeExactly(WorkerStore store, List<Header> workers) throws StoreException {
    store.remove(workers);
    return workers;
  }

  private void onRemoved(List<Header> gone) {
    gone.forEach(announcer::reportGone);
  }
}
