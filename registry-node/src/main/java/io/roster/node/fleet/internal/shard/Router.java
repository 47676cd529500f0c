package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.NodeId;
import io.roster.core.server.CallFailure;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends envelopes to the owners of their shards, and holds them while a shard has none.
 * Thread-safe.
 *
 * <p>An envelope names the term that it is meant for, and an owner that has closed a term gives
 * back all later envelopes for it. Before the router turns to the next owner, it sends a marker to
 * the last one. The marker returns behind all that was given back, so no envelope overtakes
 * another.
 */
public final class Router {

  public static final int HELD_MAX = 100_000;

  /** What a router needs of its node. Thread-safe and non-blocking. */
  public interface Host {

    /**
     * Sends a marker behind the envelopes for {@code ownership}. Returns false if there is no link.
     */
    boolean sendMarker(Ownership ownership);

    /** The first envelope for this shard has to wait. */
    void onHolding(ShardId shard);
  }

  private final NodeId self;
  private final LocalShards shards;
  private final Host host;
  private final Map<ShardId, Route> routes = new ConcurrentHashMap<>();
  private final Set<Route> holding = ConcurrentHashMap.newKeySet();
  private final AtomicInteger held = new AtomicInteger();
  private final AtomicLong everHeld = new AtomicLong();
  private volatile Function<ShardId, Optional<String>> refusal = _ -> Optional.empty();
  private volatile boolean isPaused;

  public Router(NodeId self, LocalShards shards, Host host) {
    this.self = self;
    this.shards = shards;
    this.host = host;
  }

  public void send(ShardId shard, ShardEnvelope envelope) {
    Optional<String> refused = refusal.apply(shard);
    if (refused.isPresent()) {
      envelope.failAsUnavailable(refused.get());
    } else {
      withRoute(shard, route -> route.send(envelope));
    }
  }

  /** The result tells whether any envelope has waited here since this call. */
  public BooleanSupplier watchHeld() {
    long before = everHeld.get();
    boolean isHolding = held.get() > 0;
    return () -> isHolding || everHeld.get() != before;
  }

  /** The ownership that gets the envelopes for a shard now. */
  public Optional<Ownership> target(ShardId shard) {
    return Optional.ofNullable(routes.get(shard)).map(route -> isPaused ? null : route.target);
  }

  /** The owner of {@code ownership} takes envelopes. */
  public void onOwner(Ownership ownership) {
    withRoute(ownership.shard(), route -> route.turnTo(ownership));
  }

  /** The owner of a term has not taken an envelope. */
  public void onReturned(ShardId shard, long term, ShardEnvelope envelope) {
    withRoute(shard, route -> route.takeBack(term, envelope));
  }

  /** The marker for a term has returned. */
  public void onMarker(ShardId shard, long term) {
    endFlush(routes.get(shard), ownership -> ownership.term() == term);
  }

  /** Markers to this node will not return. */
  public void onLinkDown(NodeId node) {
    routes.values().forEach(route -> endFlush(route, ownership -> ownership.isOwnedBy(node)));
  }

  private static void endFlush(@Nullable Route route, Predicate<Ownership> hasEnded) {
    if (route != null) {
      synchronized (route) {
        route.endFlush(hasEnded);
      }
    }
  }

  /**
   * Leaves an owner whose term the store does not have, as after a split or a restore. Returns
   * whether there was one.
   */
  boolean rewind(Ownership stored) {
    Route route = routes.get(stored.shard());
    if (route == null) {
      return false;
    }
    synchronized (route) {
      // Two sides of a split can use the same term.
      Ownership target = route.target;
      boolean isRival =
          target != null
              && target.term() == stored.term()
              && stored.owner().isPresent()
              && !target.equals(stored);
      boolean isAhead = route.term > stored.term() || isRival;
      if (isAhead) {
        route.term = 0;
        route.target = null;
      }
      return isAhead;
    }
  }

  /** Holds the next envelopes for a shard, until an owner is announced. */
  public void suspend(ShardId shard) {
    withRoute(
        shard,
        route -> {
          route.target = null;
          if (!holding.contains(route)) {
            route.remove();
          }
        });
  }

  /** Holds the envelopes for all shards, until the first tick after {@link #resume}. */
  public void pause() {
    isPaused = true;
  }

  public void resume() {
    isPaused = false;
  }

  public boolean isPaused() {
    return isPaused;
  }

  /** Fails the envelopes that wait for a shard that does not exist, and forgets it. */
  public void remove(ShardId shard) {
    var failure = new CallFailure.NoSuchName(shard.key());
    withRoute(
        shard,
        route -> {
          route.fail(_ -> true, it -> it.fail(failure));
          route.remove();
        });
  }

  /** Fails the envelopes of a shard while {@code reason} gives one. Any thread calls it. */
  public void refuseWhile(Function<ShardId, Optional<String>> reason) {
    refusal = reason;
  }

  /**
   * Tries to send the waiting envelopes, and fails those that are due.
   *
   * @return the shards whose envelopes still wait
   */
  public List<ShardId> tick(Function<ShardId, String> obstacle) {
    for (Route route : holding) {
      Optional<String> refused = refusal.apply(route.shard);
      synchronized (route) {
        if (refused.isPresent()) {
          route.fail(_ -> true, it -> it.failAsUnavailable(refused.get()));
        }
        route.drain();
        route.fail(
            ShardEnvelope::isDue,
            it -> it.fail(new CallFailure.NotSent(obstacle.apply(route.shard))));
      }
    }
    return holding.stream().map(route -> route.shard).toList();
  }

  private void withRoute(ShardId shard, Consumer<Route> action) {
    while (true) {
      Route route = routes.get(shard);
      route = route == null ? routes.computeIfAbsent(shard, Route::new) : route;
      synchronized (route) {
        if (!route.isRemoved) {
          action.accept(route);
          return;
        }
      }
    }
  }

  /** Guarded by its own lock. */
  private final class Route {
    private final ShardId shard;
    private final Deque<ShardEnvelope> returned = new ArrayDeque<>(0);
    private final Deque<ShardEnvelope> waiting = new ArrayDeque<>(0);
    private volatile @Nullable Ownership target;

    /** The other node that has got envelopes since the last marker. */
    private @Nullable Ownership used;

    /** The ownership whose marker is on its way. */
    private @Nullable Ownership flushing;

    private long term;
    private boolean isRemoved;

    Route(ShardId shard) {
      this.shard = shard;
    }

    void send(ShardEnvelope envelope) {
      if (returned.isEmpty() && waiting.isEmpty() && trySend(envelope)) {
        return;
      }
      if (held.get() >= HELD_MAX || !envelope.reserve()) {
        envelope.fail(new CallFailure.Overloaded(null, held.get()));
      } else {
        hold(waiting, envelope);
      }
    }

    private boolean trySend(ShardEnvelope envelope) {
      Ownership to = target;
      if (to == null || flushing != null || isPaused) {
        return false;
      }
      if (to.isOwnedBy(self)) {
        return shards.offer(to.shard(), to.term(), envelope);
      }
      used = to;
      return envelope.transmit(to);
    }

    private void hold(Deque<ShardEnvelope> queue, ShardEnvelope envelope) {
      queue.add(envelope);
      held.incrementAndGet();
      everHeld.incrementAndGet();
      if (holding.add(this)) {
        host.onHolding(shard);
      }
    }

    void turnTo(Ownership ownership) {
      if (ownership.term() >= term) {
        if (ownership.term() > term) {
          beginFlush();
        }
        term = ownership.term();
        target = ownership;
        drain();
      }
    }

    void takeBack(long closed, ShardEnvelope envelope) {
      if (closed == term) {
        target = null;
        beginFlush();
      }
      if (envelope.reserve()) {
        hold(returned, envelope);
      } else {
        envelope.fail(new CallFailure.Overloaded(null, held.get()));
      }
      drain();
    }

    private void beginFlush() {
      if (used != null && host.sendMarker(used)) {
        flushing = used;
      }
      used = null;
    }

    void endFlush(Predicate<Ownership> hasEnded) {
      if (flushing != null && hasEnded.test(flushing)) {
        flushing = null;
        drain();
      }
    }

    void drain() {
      var _ = drain(returned) && drain(waiting);
      stopHoldingIfEmpty();
    }

    private boolean drain(Deque<ShardEnvelope> queue) {
      for (ShardEnvelope next = queue.poll(); next != null; next = queue.poll()) {
        if (!trySend(next)) {
          queue.addFirst(next);
          return false;
        }
        held.decrementAndGet();
      }
      return true;
    }

    void fail(Predicate<ShardEnvelope> isFailing, Consumer<ShardEnvelope> fail) {
      var failed = new ArrayList<ShardEnvelope>();
      returned.removeIf(envelope -> isFailing.test(envelope) && failed.add(envelope));
      waiting.removeIf(envelope -> isFailing.test(envelope) && failed.add(envelope));
      held.addAndGet(-failed.size());
      stopHoldingIfEmpty();
      failed.forEach(fail);
    }

    void remove() {
      isRemoved = true;
      routes.remove(shard, this);
    }

    private void stopHoldingIfEmpty() {
      if (returned.isEmpty() && waiting.isEmpty()) {
        holding.remove(this);
      }
    }

    /** Makes the order of {@link #holding} repeatable. */
    @Override
    public int hashCode() {
      return shard.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return this == other;
    }
  }
}
