package io.roster.node.fleet.internal.shard;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Doubling;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Moves shards between this node and others. Confined to its node's thread.
 *
 * <ol>
 *   <li>The source pauses the shard. When its workers are at rest and stored, it seals the shard
 *       and offers it.
 *   <li>The target opens it in the store, and creates a process for each worker.
 *   <li>The old processes forward their messages to the new ones and exit.
 *   <li>The target announces the shard, and routers send what they have held.
 * </ol>
 *
 * <p>A handler may wait for a paused worker. So a shard that does not come to rest continues, and
 * is tried again later. On a node that leaves or is set aside, it continues without its {@link
 * Stragglers}. If the target does not take it, the source opens it again.
 */
final class Handovers {

  /** Callers wait while their worker moves, so only so many workers move at once. */
  private static final int WORKERS_MAX = 1_000;

  /** A hand-over that takes longer shows that its target needs a slower pace. */
  private static final long QUICK_NANOS = Duration.ofMillis(250).toNanos();

  private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  /** A drain has a deadline, so the lowest pace of a leaving node doubles this often. */
  private static final long HURRY_NANOS = Duration.ofMillis(500).toNanos();

  /** After each of its own stalls, a sick node starts again at the pace of so many doublings. */
  private static final int DOUBLINGS_AFTER_STALL = 2;

  /** How much of a stall counts towards the time that workers get to come to rest. */
  private static final long STALL_NANOS = Duration.ofMillis(50).toNanos();

  /** Slow handlers seldom come alone: so many shards of a drain follow each one that has them. */
  private static final int FAN_OUT = 8;

  private static final long RETRY_NANOS_MAX = Duration.ofSeconds(4).toNanos();
  private static final long OFFER_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long FORWARD_NANOS = Duration.ofSeconds(2).toNanos();

  /** Also covers the time that the old processes may take to end. */
  private static final long ARRIVE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long ARRIVE_NANOS_MAX = Duration.ofSeconds(25).toNanos();

  private enum Stage {
    PAUSING,
    /** Between two pauses on a leaving node. */
    YIELDING,
    OFFERED,
    FORWARDING,
    SETTLING,
    /** On the target: opening the shard. */
    OPENING,
    ARRIVING,
    STARTING
  }

  private static final class Move {
    final Ownership ownership;
    final NodeId peer;
    final long startNanos;
    Stage stage;
    long deadlineNanos;
    List<ProcessName> workers = List.of();

    /** Its share of the window. Zero once it has had to wait for its workers. */
    int weight = 1;

    /** On the target: the messages that had arrived at the last deadline. */
    long arrived;

    final Stragglers stragglers;

    Move(Ownership ownership, NodeId peer, Stage stage, long nowNanos) {
      this.ownership = ownership;
      this.peer = peer;
      this.stage = stage;
      startNanos = nowNanos;
      stragglers = new Stragglers(nowNanos);
    }
  }

  private record Retry(int attempts, long dueNanos) {}

  private final Placement placement;
  private final LocalShards shards;
  private final DirectorySync sync;
  private final ShardLifecycle lifecycle;
  private final ShardEnvironment host;
  private final Map<ShardId, Move> leaving = new LinkedHashMap<>();
  private final Map<ShardId, Move> arriving = new LinkedHashMap<>();
  private final Map<ShardId, Retry> retries = new HashMap<>();
  private int moving;

  /** How many workers may move at once. It starts low, because a new node's code is still slow. */
  private int window = 1;

  private long slowedNanos;

  Handovers(
      Placement placement,
      LocalShards shards,
      DirectorySync sync,
      ShardLifecycle lifecycle,
      ShardEnvironment host) {
    this.placement = placement;
    this.shards = shards;
    this.sync = sync;
    this.lifecycle = lifecycle;
    this.host = host;
  }

  boolean isIdle() {
    return leaving.isEmpty() && arriving.isEmpty();
  }

  boolean hasRoom() {
    long doublings = isDraining() ? (host.nowNanos() - slowedNanos) / HURRY_NANOS : 0;
    return moving < Math.clamp(Math.pow(2, (double) doublings), window, WORKERS_MAX);
  }

  private boolean isDraining() {
    return placement.isLeaving(host.self()) || placement.isAside(host.self());
  }

  /** The next targets may be new nodes. */
  void slowDown() {
    window = 1;
    slowedNanos = host.nowNanos();
    retries.clear();
  }

  /**
   * This sick node has not run for so long. Many moves would share the little time that it has, and
   * every busy worker would look like a straggler. Either holds calls until they time out.
   */
  void onStall(long nanos) {
    window = 1;
    slowedNanos = host.nowNanos() - DOUBLINGS_AFTER_STALL * HURRY_NANOS;
    leaving.values().stream()
        .filter(move -> move.stage == Stage.PAUSING || move.stage == Stage.FORWARDING)
        .forEach(move -> move.deadlineNanos += nanos - STALL_NANOS);
  }

  boolean isMoving(ShardId shard) {
    return leaving.containsKey(shard) || arriving.containsKey(shard);
  }

  List<ShardEnvironment.Moving> moves() {
    return Stream.concat(
            leaving.values().stream().filter(move -> move.stage != Stage.SETTLING),
            arriving.values().stream().filter(move -> move.stage != Stage.STARTING))
        .map(this::describe)
        .toList();
  }

  private ShardEnvironment.Moving describe(Move move) {
    boolean isLeaving = move.ownership.isOwnedBy(host.self());
    return new ShardEnvironment.Moving(move.peer, isLeaving, move.workers, move.startNanos);
  }

  // The source

  /** Returns false if the last attempt was too recent. */
  boolean begin(Shard shard, NodeId target) {
    ShardId id = shard.ownership().shard();
    Retry retry = retries.getOrDefault(id, new Retry(0, host.nowNanos()));
    if (host.nowNanos() - retry.dueNanos < 0) {
      return false;
    }
    var move = new Move(shard.ownership(), target, Stage.PAUSING, host.nowNanos());
    // All callers of the shard wait meanwhile.
    move.deadlineNanos = host.nowNanos() + (PAUSE_NANOS << Math.min(1, retry.attempts));
    move.weight += shard.size();
    moving += move.weight;
    leaving.put(id, move);
    shard.pause();
    onChanged(shard);
    return true;
  }

  void onChanged(Shard shard) {
    Move move = leaving.get(shard.ownership().shard());
    if (move == null || !move.ownership.equals(shard.ownership())) {
      return;
    }
    if (move.stage == Stage.PAUSING) {
      shard.seal().ifPresent(workers -> offer(move, shard, workers));
    } else if (move.stage == Stage.FORWARDING && shard.size() == 0) {
      var _ = host.send(move.peer, new ShardMessage.Forwarded(move.ownership));
      enter(move, Stage.SETTLING, FORWARD_NANOS);
      host.onMoveEnded(describe(move), Optional.empty());
      lifecycle.forget(shard);
    }
  }

  /** A wait for the source's own workers says nothing about the pace of the target. */
  private void leaveWindow(Move move) {
    moving -= move.weight;
    window = Math.min(WORKERS_MAX, window + FAN_OUT * move.weight);
    move.weight = 0;
  }

  /** Lets the quick workers run for a while, and those that a handler of this node waits for. */
  private void yieldToWorkers(Move move) {
    Shard shard = shards.find(move.ownership.shard()).orElseThrow();
    leaveWindow(move);
    move.stragglers.onPauseEnded(shard.restless(), host.nowNanos());
    enter(move, Stage.YIELDING, PAUSE_NANOS);
    shard.open(
        move.ownership,
        activation ->
            !host.isAwaited(activation.pid()) && !move.stragglers.admit(activation.name()));
  }

  private void pauseAgain(Move move) {
    Shard shard = shards.find(move.ownership.shard()).orElseThrow();
    enter(move, Stage.PAUSING, PAUSE_NANOS);
    shard.pause();
    onChanged(shard);
  }

  private void offer(Move move, Shard shard, List<ProcessName> workers) {
    move.workers = workers;
    enter(move, Stage.OFFERED, OFFER_NANOS);
    switch (host.send(move.peer, new ShardMessage.Offer(move.ownership, workers))) {
      case Sent.Queued _ -> {}
      case Sent.TooLarge _ -> {
        end(move);
        lifecycle.shutDown(shard);
      }
      case Sent.NotConnected _, Sent.Overloaded _ -> abort(move, "no link to the target");
    }
  }

  private void enter(Move move, Stage stage, long nanos) {
    move.stage = stage;
    move.deadlineNanos = host.nowNanos() + nanos;
  }

  private void onTaken(Move move, ShardMessage.Taken taken) {
    Shard shard = shards.find(move.ownership.shard()).orElseThrow();
    retries.remove(move.ownership.shard());
    enter(move, Stage.FORWARDING, PAUSE_NANOS);
    shard.moveTo(move.workers, taken.serials().stream().map(it -> new Pid(move.peer, it)).toList());
    sync.learn(move.ownership.openedBy(move.peer, taken.term()));
    onChanged(shard);
  }

  private void abort(Move move, String reason) {
    ShardId id = move.ownership.shard();
    Retry last = retries.get(id);
    int earlier = last == null ? 0 : last.attempts;
    long delay = Doubling.delay(PAUSE_NANOS, RETRY_NANOS_MAX, earlier);
    retries.put(id, new Retry(earlier + 1, host.nowNanos() + delay));
    end(move);
    host.onMoveEnded(describe(move), Optional.of(reason));
    Shard shard = shards.find(id).orElseThrow();
    if (move.stage == Stage.PAUSING || move.stage == Stage.YIELDING) {
      shard.open(shard.ownership());
    } else {
      lifecycle.open(move.ownership);
    }
  }

  private void end(Move move) {
    ShardId id = move.ownership.shard();
    if (leaving.remove(id, move)) {
      moving -= move.weight;
      boolean wasQuick = host.nowNanos() - move.startNanos < QUICK_NANOS;
      if (move.stage == Stage.SETTLING && !wasQuick && move.weight > 0) {
        window = Math.max(1, window / 2);
      } else {
        window = Math.min(WORKERS_MAX, window + move.weight);
      }
    }
    arriving.remove(id, move);
    lifecycle.review(id);
  }

  /** The shard is gone from this node. */
  void onLost(ShardId shard) {
    retries.remove(shard);
    for (Move move : Arrays.asList(leaving.get(shard), arriving.get(shard))) {
      if (move != null && move.stage != Stage.SETTLING && move.stage != Stage.OPENING) {
        end(move);
        if (move.stage != Stage.STARTING) {
          host.onMoveEnded(describe(move), Optional.of("the shard was lost"));
        }
      }
    }
  }

  /** Whether this node has offered the shard to another one, which may have opened it. */
  boolean isOffered(ShardId shard) {
    Move move = leaving.get(shard);
    return move != null && (move.stage == Stage.OFFERED || move.stage == Stage.FORWARDING);
  }

  // The target

  private void onOffer(NodeId from, ShardMessage.Offer offer) {
    ShardId id = offer.ownership().shard();
    if (arriving.containsKey(id) || !mayTake(offer.ownership(), offer.workers().size())) {
      var _ = host.send(from, new ShardMessage.Declined(offer.ownership()));
      return;
    }
    var move = new Move(offer.ownership(), from, Stage.OPENING, host.nowNanos());
    move.workers = offer.workers();
    arriving.put(id, move);
    lifecycle.open(offer.ownership());
  }

  private boolean mayTake(Ownership ownership, int workers) {
    return lifecycle.scopeOf(ownership).standing() == Standing.WORKING
        && !placement.isLeaving(host.self())
        && placement.typesOf(host.self()).contains(ownership.type())
        && !lifecycle.isBusy(ownership.shard())
        && shards.find(ownership.shard()).isEmpty()
        && host.hasRoomFor(workers);
  }

  /** The store has answered an opening. Returns false if that was not for a hand-over. */
  boolean onOpened(ShardId id, Optional<Shard> opened) {
    Move move = arriving.get(id);
    if (move == null || move.stage != Stage.OPENING) {
      return false;
    }
    if (opened.isEmpty()) {
      end(move);
      var _ = host.send(move.peer, new ShardMessage.Declined(move.ownership));
      return true;
    }
    Shard shard = opened.get();
    enter(move, Stage.ARRIVING, ARRIVE_NANOS);
    long term = shard.ownership().term();
    Optional<ShardMessage> taken =
        shard
            .receive(move.workers)
            .map(
                pids ->
                    new ShardMessage.Taken(
                        move.ownership, term, Lists.transform(pids, Pid::serial)));
    // Told otherwise, the source finds that it has lost the shard, and gives its messages back.
    if (!(host.send(move.peer, taken.orElse(new ShardMessage.Declined(move.ownership)))
            instanceof Sent.Queued)
        || taken.isEmpty()) {
      arrive(move);
    }
    return true;
  }

  private void arrive(Move move) {
    enter(move, Stage.STARTING, FORWARD_NANOS);
    host.onMoveEnded(describe(move), Optional.empty());
    shards
        .find(move.ownership.shard())
        .ifPresent(shard -> lifecycle.serve(shard, shard.ownership()));
  }

  // Both

  void onMessage(NodeId from, ShardMessage.Handover message) {
    ShardId id = message.ownership().shard();
    Move move = (message instanceof ShardMessage.Forwarded ? arriving : leaving).get(id);
    boolean isCurrent =
        move != null && move.peer.equals(from) && move.ownership.equals(message.ownership());
    if (message instanceof ShardMessage.Offer offer) {
      onOffer(from, offer);
    } else if (move != null && isCurrent) {
      switch (message) {
        case ShardMessage.Taken taken
            when move.stage == Stage.OFFERED && taken.serials().size() == move.workers.size() ->
            onTaken(move, taken);
        case ShardMessage.Declined _ when move.stage == Stage.OFFERED ->
            abort(move, "node " + from.name() + " cannot run it now");
        case ShardMessage.Forwarded _ when move.stage == Stage.ARRIVING -> arrive(move);
        case ShardMessage.Settled _ when move.stage == Stage.SETTLING -> end(move);
        default -> {}
      }
    }
  }

  void onLinkDown(NodeId peer) {
    all().stream().filter(move -> move.peer.equals(peer)).forEach(this::giveUp);
  }

  void tick() {
    for (Move move : all()) {
      if (move.stage == Stage.STARTING
          && shards.find(move.ownership.shard()).map(Shard::hasSettled).orElse(true)) {
        var _ = host.send(move.peer, new ShardMessage.Settled(move.ownership));
        end(move);
      } else if (host.nowNanos() - move.deadlineNanos >= 0) {
        onDeadline(move);
      }
    }
  }

  private void onDeadline(Move move) {
    if (move.stage == Stage.PAUSING && isDraining()) {
      yieldToWorkers(move);
    } else if (move.stage == Stage.YIELDING && isDraining()) {
      pauseAgain(move);
    } else if (move.stage == Stage.FORWARDING && isDraining()) {
      leaveWindow(move);
    } else if (move.stage == Stage.ARRIVING && isStillReceiving(move)) {
      enter(move, Stage.ARRIVING, FORWARD_NANOS);
    } else {
      giveUp(move);
    }
  }

  /** Later messages must not overtake a backlog that takes long to arrive. */
  private boolean isStillReceiving(Move move) {
    long before = move.arrived;
    move.arrived =
        shards.find(move.ownership.shard()).stream()
            .flatMap(shard -> shard.activations().stream())
            .mapToLong(Activation::heldMessages)
            .sum();
    return move.arrived > before && host.nowNanos() - move.startNanos < ARRIVE_NANOS_MAX;
  }

  private List<Move> all() {
    var all = new ArrayList<>(leaving.values());
    all.addAll(arriving.values());
    return all;
  }

  private void giveUp(Move move) {
    switch (move.stage) {
      case PAUSING, YIELDING -> abort(move, "its workers did not come to rest");
      case OFFERED -> abort(move, "node " + move.peer.name() + " did not reply");
      case ARRIVING -> arrive(move);
      case SETTLING, STARTING -> end(move);
      case FORWARDING, OPENING -> {}
    }
  }
}
