package io.roster.node.fleet.internal.shard;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.shard.Shard.Phase;
import io.roster.node.fleet.internal.side.SideScope;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Opens shards in the store, serves them, and ends them when they are stopped, released or lost.
 * {@link ShardBalancer} decides when, for the shards that this class marks for a review. Confined
 * to its node's thread.
 */
final class ShardLifecycle {

  /** How long a lost shard waits for the results of its writes. */
  private static final long LINGER_NANOS = Duration.ofSeconds(1).toNanos();

  private final Placement placement;
  private final LocalShards shards;
  private final Directory directory;
  private final DirectorySync sync;
  private final StoreQueue requests;
  private final ShardEnvironment host;
  private final Supplier<Handovers> handovers;

  /** Shards that may have to be opened, started or moved. */
  private final Set<ShardId> unreviewed = new LinkedHashSet<>();

  /** Shards that are being opened or released. */
  private final Set<ShardId> busy = new HashSet<>();

  /** Shards that stop here, and are then released. */
  private final Set<Shard> stopping = new HashSet<>();

  /** Lost shards whose workers have not all exited, and since when. */
  private final Map<Shard, Long> lingering = new LinkedHashMap<>();

  private final StoreQueue.Kind<WorkerStore.Opening, List<Ownership>> openings =
      new StoreQueue.Kind<>(all -> store -> store.open(all), this::onOpened);
  private final StoreQueue.Kind<Ownership, List<Ownership>> releases =
      new StoreQueue.Kind<>(all -> store -> release(store, all), this::onReleased);

  ShardLifecycle(
      Placement placement,
      LocalShards shards,
      Directory directory,
      DirectorySync sync,
      StoreQueue requests,
      ShardEnvironment host,
      Supplier<Handovers> handovers) {
    this.placement = placement;
    this.shards = shards;
    this.directory = directory;
    this.sync = sync;
    this.requests = requests;
    this.host = host;
    this.handovers = handovers;
  }

  boolean isEmpty() {
    return busy.isEmpty() && !hasWorkers(false);
  }

  /** Whether workers may run here, also in shards that are lost. */
  boolean hasWorkers(boolean onlyExclusive) {
    return Stream.concat(shards.all().stream(), lingering.keySet().stream())
        .anyMatch(it -> !onlyExclusive || it.isExclusive());
  }

  /** Where the workers of this shard run. */
  SideScope scopeOf(Ownership ownership) {
    return host.side().scope(placement.isExclusive(ownership.type()));
  }

  boolean hasLostWorkers() {
    return !lingering.isEmpty();
  }

  boolean isBusy(ShardId shard) {
    return busy.contains(shard);
  }

  /** Whether workers that have lost this shard here must exit first. */
  boolean awaitsExits(Ownership ownership) {
    ShardId id = ownership.shard();
    long waitNanos = scopeOf(ownership).exitWait().toNanos();
    long since = host.nowNanos() - waitNanos;
    return waitNanos > 0
        && lingering.entrySet().stream()
            .filter(lost -> lost.getValue() - since > 0 && lost.getKey().size() > 0)
            .anyMatch(lost -> lost.getKey().ownership().shard().equals(id));
  }

  void review(ShardId shard) {
    unreviewed.add(shard);
  }

  boolean hasUnreviewed() {
    return !unreviewed.isEmpty();
  }

  List<ShardId> takeUnreviewed() {
    List<ShardId> due = List.copyOf(unreviewed);
    unreviewed.clear();
    return due;
  }

  void tick(long now) {
    lingering.keySet().removeIf(shard -> shard.size() == 0);
    lingering.forEach(
        (shard, since) -> {
          if (now - since >= LINGER_NANOS) {
            shard.activations().forEach(Activation::abandonWrite);
          }
        });
  }

  // Opening

  void open(Ownership over) {
    var _ = directory.merge(over);
    Ownership next = over.openedBy(host.self(), directory.nextTerm(host.nowMicros()));
    busy.add(over.shard());
    requests.add(openings, over.shard(), new WorkerStore.Opening(over.term(), next));
  }

  private void onOpened(List<WorkerStore.Opening> tried, List<Ownership> stored) {
    Map<ShardId, Ownership> current = Maps.uniqueIndex(stored, Ownership::shard);
    for (WorkerStore.Opening opening : tried) {
      ShardId id = opening.next().shard();
      Ownership ownership = current.get(id);
      busy.remove(id);
      if (opening.next().equals(ownership)) {
        onOwned(opening.next());
        continue;
      }
      if (opening.over() == (ownership == null ? 0 : ownership.term())) {
        host.side().onRefused();
      }
      onNotOpened(id);
      sync.onStored(id, ownership, opening.next().generation());
    }
  }

  private void onOwned(Ownership ownership) {
    ShardId id = ownership.shard();
    boolean isOutdated =
        directory
            .find(id)
            .map(it -> it.term() > ownership.term())
            .orElse(directory.hasTombstone(ownership));
    SideScope side = scopeOf(ownership);
    if (isOutdated || !side.contains(host.self()) || !side.isBacked()) {
      onNotOpened(id);
      sync.learn(ownership);
      return;
    }
    directory.put(ownership);
    Shard shard =
        shards.addIfAbsent(
            id,
            _ ->
                new Shard(
                    ownership,
                    host.type(ownership.type()).holdsAnswers(),
                    placement.isExclusive(ownership.type()),
                    host));
    if (!handovers.get().onOpened(id, Optional.of(shard))) {
      serve(shard, ownership);
    }
  }

  private void onNotOpened(ShardId id) {
    shards.find(id).ifPresent(shard -> lose(shard, Ending.REPLACED));
    var _ = handovers.get().onOpened(id, Optional.empty());
  }

  void serve(Shard shard, Ownership ownership) {
    shard.open(ownership);
    sync.announceIfOpen(ownership);
    review(ownership.shard());
  }

  // Closing

  /** A shard has come to rest, lost its ownership, or lost its last worker. */
  void onChanged(Shard shard) {
    if (shard.phase() == Phase.LOST) {
      onLost(shard);
    } else if (shard.size() == 0 && stopping.remove(shard)) {
      forget(shard);
    } else {
      handovers.get().onChanged(shard);
      review(shard.ownership().shard());
    }
  }

  /** The ownership of this shard is new, or gone. */
  void onOwnership(ShardId id) {
    Optional<Ownership> ownership = directory.find(id);
    Shard shard = shards.find(id).orElse(null);
    if (shard != null && !ownership.equals(Optional.of(shard.ownership()))) {
      boolean isSame =
          ownership.filter(it -> it.generation() == shard.ownership().generation()).isPresent();
      if (!isSame && id.isDeclared()) {
        lose(shard, Ending.STOPPED);
      } else if (!handovers.get().isOffered(id) && !busy.contains(id)) {
        lose(shard, Ending.REPLACED);
      }
    }
    review(id);
  }

  /** This declared worker was stopped. */
  void onStopped(ShardId id) {
    shards.find(id).ifPresent(shard -> lose(shard, Ending.STOPPED));
  }

  /** Stops the workers of a shard that cannot move, and then releases it. */
  void shutDown(Shard shard) {
    host.onShutDown(shard.size());
    stopping.add(shard);
    shard.shutDown(new ExitReason.NodeLeaving(host.self().name()));
    onChanged(shard);
  }

  void forget(Shard shard) {
    shards.remove(shard);
    review(shard.ownership().shard());
  }

  /** Gives up shards now, without waiting for their workers. */
  void abandon(Ending ending, boolean onlyExclusive) {
    shards.all().stream()
        .filter(it -> !onlyExclusive || it.isExclusive())
        .toList()
        .forEach(shard -> lose(shard, ending));
  }

  private void lose(Shard shard, Ending ending) {
    shard.lose(ending);
    onLost(shard);
  }

  private void onLost(Shard shard) {
    ShardId id = shard.ownership().shard();
    if (shards.remove(shard)) {
      stopping.remove(shard);
      lingering.put(shard, host.nowNanos());
      handovers.get().onLost(id);
      sync.seek(id);
    }
  }

  void release(Ownership ownership) {
    busy.add(ownership.shard());
    requests.add(releases, ownership.shard(), ownership);
  }

  private static List<Ownership> release(WorkerStore store, List<Ownership> ownerships)
      throws StoreException {
    store.release(ownerships);
    return store.headers(Lists.transform(ownerships, Ownership::shard));
  }

  private void onReleased(List<Ownership> ownerships, List<Ownership> stored) {
    Map<ShardId, Ownership> current = Maps.uniqueIndex(stored, Ownership::shard);
    for (Ownership ownership : ownerships) {
      busy.remove(ownership.shard());
      sync.onStored(ownership.shard(), current.get(ownership.shard()), ownership.generation());
    }
  }
}
