package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.node.fleet.internal.shard.Shard.Phase;
import io.roster.node.fleet.internal.side.SideScope;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares where each shard runs with where the ring puts it, and decides when this node opens,
 * moves, stops or releases it. Confined to its node's thread.
 *
 * <p>Shards with 100 running workers or more wait two to eight seconds longer, so that a new node,
 * whose code is still slow, gets the first of them from one node at a time. No shard moves to a
 * suspect, except from a node that leaves or is set aside. The latter leaves the ring of each type
 * that another can run. It keeps the running workers that cannot move.
 */
final class ShardBalancer {

  /** Several joins cause one round of moves. */
  private static final long MOVE_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * How long a suspect delays the moves between other nodes. It may be the first sign of a split.
   */
  private static final long SUSPECT_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * How long the placing waits for the types of a node. Without them, some shards may move twice.
   */
  private static final long TYPES_NANOS = Duration.ofSeconds(2).toNanos();

  /** A longer time between two ticks shows that this node was paused. */
  private static final long PAUSED_NANOS = Duration.ofMillis(1_250).toNanos();

  /** Already a pause of this length slows the moves of a sick node. */
  private static final long STALLED_NANOS = Duration.ofMillis(250).toNanos();

  private static final int LARGE_WORKERS = 100;
  private static final long TURN_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int TURNS = 4;

  private final Placement placement;
  private final Directory directory;
  private final LocalShards shards;
  private final DirectorySync sync;
  private final ShardLifecycle lifecycle;
  private final Handovers handovers;
  private final ShardEnvironment host;
  private final NodeId self;
  // Apart, so that blocked moves do not delay a failover.
  private final PostponedShards openings = new PostponedShards();
  private final PostponedShards moves = new PostponedShards();

  private long changedNanos;
  private long tickedNanos;

  /** Since when the placing has waited for the types of a node. */
  private OptionalLong incompleteNanos = OptionalLong.empty();

  ShardBalancer(
      Placement placement,
      Directory directory,
      LocalShards shards,
      DirectorySync sync,
      ShardLifecycle lifecycle,
      Handovers handovers,
      ShardEnvironment host) {
    this.placement = placement;
    this.directory = directory;
    this.shards = shards;
    this.sync = sync;
    this.lifecycle = lifecycle;
    this.handovers = handovers;
    this.host = host;
    self = host.self();
    changedNanos = host.nowNanos();
    tickedNanos = changedNanos;
  }

  void onRings(boolean haveChanged) {
    if (haveChanged) {
      changedNanos = host.nowNanos();
      handovers.slowDown();
      reviewAll();
    }
  }

  /** Looks at every shard again. */
  void reviewAll() {
    for (String alias : placement.typesOf(self)) {
      for (int i = 0; host.type(alias).isPerId() && i < placement.shardsPerType(); i++) {
        lifecycle.review(new ShardId(alias, i));
      }
    }
    directory.all().forEach(ownership -> lifecycle.review(ownership.shard()));
  }

  /** Lets a sick node allow for its own pauses. It precedes the deadlines of each tick. */
  void beginTick(long now) {
    long gap =
        placement.isAside(self) && !placement.isLeaving(self)
            ? PauseDetector.lateness(tickedNanos, now)
            : 0;
    tickedNanos = now;
    if (gap > PAUSED_NANOS) {
      changedNanos = now; // between close pauses, a move would hold calls for too long
    }
    if (gap > STALLED_NANOS) {
      handovers.onStall(gap);
    }
  }

  void tick(long now) {
    if (incompleteNanos.isPresent() && placement.isComplete()) {
      incompleteNanos = OptionalLong.empty();
    }
    boolean hasWork = lifecycle.hasUnreviewed() || !openings.isEmpty() || !moves.isEmpty();
    if (host.side().mayOpen() && sync.hasRead() && hasWork && mayPlace(now)) {
      List<ShardId> due = lifecycle.takeUnreviewed();
      for (PostponedShards postponed : List.of(openings, moves)) {
        due.forEach(postponed::remove);
        postponed.retry(this::reconcile);
      }
      Map<Boolean, List<ShardId>> byUrgency =
          due.stream().collect(Collectors.partitioningBy(this::isUrgent));
      Stream.of(true, false)
          .flatMap(it -> byUrgency.getOrDefault(it, List.of()).stream())
          .filter(it -> !reconcile(it))
          .forEach(this::postpone);
    }
  }

  private void postpone(ShardId id) {
    if (shards.find(id).isEmpty()) {
      openings.add(id);
    } else if (placement.isAside(self)) {
      lifecycle.review(id); // each tick sorts them by urgency
    } else {
      moves.add(id);
    }
  }

  /** A sick node may move only few shards at a time, so those with running workers go first. */
  private boolean isUrgent(ShardId id) {
    return placement.isAside(self) && shards.find(id).filter(it -> it.size() > 0).isPresent();
  }

  private boolean mayPlace(long now) {
    if (placement.isComplete()) {
      return true;
    }
    incompleteNanos = OptionalLong.of(incompleteNanos.orElse(now));
    return now - incompleteNanos.getAsLong() >= TYPES_NANOS;
  }

  /** Returns false if the shard needs another look later. */
  private boolean reconcile(ShardId id) {
    if (lifecycle.isBusy(id) || sync.isSeeking(id) || handovers.isMoving(id)) {
      return true;
    }
    Shard shard = shards.find(id).orElse(null);
    if (shard != null) {
      return shard.phase() != Phase.OPEN
          || (lifecycle.scopeOf(shard.ownership()).mayOpen() && reconcileOpen(shard));
    }
    Ownership ownership =
        directory.find(id).orElse(id.isDeclared() ? null : Ownership.unopened(id));
    if (ownership == null) {
      return true;
    }
    SideScope side = lifecycle.scopeOf(ownership);
    if (!side.mayOpen()) {
      return true; // all shards are reviewed when that changes
    }
    if (lifecycle.awaitsExits(ownership)) {
      return false;
    }
    boolean isFree =
        ownership.owner().filter(it -> !it.equals(self) && side.contains(it)).isEmpty();
    if (isFree && placement.place(ownership.type(), id).equals(Optional.of(self))) {
      if (ownership.owner().filter(it -> !it.equals(self) && side.awaits(it)).isPresent()
          || !side.mayClaim()) {
        return false;
      }
      lifecycle.open(ownership);
    } else if (ownership.isOwnedBy(self)) {
      lifecycle.release(ownership);
    }
    return true;
  }

  private boolean reconcileOpen(Shard shard) {
    Ownership ownership = shard.ownership();
    Optional<NodeId> target = placement.place(ownership.type(), ownership.shard());
    boolean isLeaving = placement.isLeaving(self);
    boolean isMovable = host.type(ownership.type()).isMovable();
    if (isLeaving && host.isNeeded(ownership.shard())) {
      return false;
    }
    if (isLeaving && (target.isEmpty() || !isMovable)) {
      lifecycle.shutDown(shard);
      return true;
    }
    boolean runs = !ownership.shard().isDeclared() || shard.startDeclared();
    if (target.isEmpty() || target.get().equals(self) || !isMovable) {
      return runs;
    }
    return (isLeaving || isCalm(shard, target.get()))
        && !host.side().isStoreAway()
        && handovers.hasRoom()
        && host.peers().contains(target.get())
        && handovers.begin(shard, target.get());
  }

  private boolean isCalm(Shard shard, NodeId target) {
    long unchanged = host.nowNanos() - changedNanos;
    if (placement.isAside(self)) {
      return unchanged >= MOVE_DELAY_NANOS;
    }
    return unchanged >= moveDelayNanos(shard, target)
        && !placement.isSuspect(target)
        && !host.isRebalancing();
  }

  /** A new node's code is still slow, so the sources of large shards begin one after another. */
  private long moveDelayNanos(Shard shard, NodeId target) {
    long delay = placement.hasSuspect() ? SUSPECT_NANOS : MOVE_DELAY_NANOS;
    if (shard.size() < LARGE_WORKERS) {
      return delay;
    }
    long earlier =
        host.side().nodes().stream()
            .filter(it -> !it.equals(target) && it.compareTo(self) < 0)
            .count();
    return delay + TURN_NANOS * (1 + earlier % TURNS);
  }
}
