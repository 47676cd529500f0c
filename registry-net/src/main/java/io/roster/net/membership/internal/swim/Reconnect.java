package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Pings dead members until they are forgotten, and seeds forever, so that any split heals. The ping
 * carries the accusation, so the ack carries the refutation.
 *
 * <p>A member without UDP returns over streams: one sync brings it the accusation, and the next
 * fetches the refutation. A probe precedes each, so that dead hosts do not use up the few syncs.
 *
 * <p>Each second a node probes at most one dead member over a stream, and syncs if only that gets a
 * reply. Unknown seeds get streams too, and for a member without UDP, frequent syncs replace the
 * rumors.
 */
final class Reconnect {

  private static final int PER_TICK_MAX = 8;
  private static final int SEEDS_PER_TICK = 4;
  private static final int STREAMS_PER_DEAD_MEMBER = 3;

  private final Context context;
  private final Streams streams;
  private final Sync sync;
  private Set<InetSocketAddress> seeds = Set.of();
  private final Map<InetSocketAddress, NodeName> seedOwners = new HashMap<>();

  Reconnect(Context context, Streams streams, Sync sync) {
    this.context = context;
    this.streams = streams;
    this.sync = sync;
  }

  /** Replaces the seeds. Returns the new ones that belong to no known member. */
  List<InetSocketAddress> seeds(List<InetSocketAddress> found) {
    var own = context.own().gossipAddress();
    var before = seeds;
    seeds = new LinkedHashSet<>(found);
    seeds.remove(own);
    seedOwners.keySet().retainAll(seeds);
    context.table.forEach(this::noteOwner);
    return seeds.stream()
        .filter(seed -> !before.contains(seed) && !seedOwners.containsKey(seed))
        .toList();
  }

  /** A seed is not pinged while the member at its address is up. */
  void noteOwner(Member member) {
    if (seeds.contains(member.gossipAddress())) {
      seedOwners.put(member.gossipAddress(), member.id().name());
    }
  }

  void tick() {
    if (context.leaving) {
      return;
    }
    context.afterAbout(context.options.reconnectInterval(), this::tick);
    var dead = context.table.dead;
    int share = (dead.size() + context.table.upCount() - 1) / context.table.upCount();
    var drawn = dead.draw(Math.min(PER_TICK_MAX, share), context.random);
    for (NodeName name : drawn) {
      context.table.get(name).ifPresent(this::ping);
    }
    // The member that died last is the most likely to return.
    drawn.stream()
        .max(
            Comparator.comparing(
                name -> context.table.downSinceNanos().getOrDefault(name, Long.MIN_VALUE)))
        .flatMap(context.table::get)
        .ifPresent(this::maybeProbe);
    trySeeds();
  }

  /** A dead member gets a few streams in each interval, however large the cluster is. */
  private void maybeProbe(Member target) {
    int wanted = STREAMS_PER_DEAD_MEMBER * context.table.dead.size();
    if (context.random.nextInt(context.table.upCount()) < wanted) {
      var probe = new StreamMessage.Probe(context.self, target.id().name());
      streams.open(new Streams.ForReconnect(), target.gossipAddress(), probe);
    }
  }

  /** If datagrams pass, the ack has already revived the member. */
  void streamAnswered(long stream, NodeName who) {
    if (streams.isForReconnect(stream)) {
      context
          .table
          .get(who)
          .filter(member -> !member.isUp())
          .map(Member::gossipAddress)
          .ifPresent(sync::with);
    }
  }

  private void ping(Member target) {
    context.sendBare(
        target.gossipAddress(),
        new Packet.Ping(context.nextSequence(), new Packet.AnyNode()),
        context.accusation(target.id().name()));
  }

  /** Removes and returns the members that have been down for too long. */
  List<NodeName> forget() {
    long oldest = context.nowNanos - context.options.forgetAfter().toNanos();
    var old =
        context.table.downSinceNanos().entrySet().stream()
            .filter(down -> down.getValue() < oldest && !down.getKey().equals(context.self.name()))
            .map(Map.Entry::getKey)
            .toList();
    old.forEach(context.table::forget);
    return old;
  }

  private void trySeeds() {
    var missing = new ArrayList<InetSocketAddress>();
    for (InetSocketAddress seed : seeds) {
      var owner = seedOwners.get(seed);
      if (owner == null
          || !context.isAt(owner, seed)
          || !context.table.get(owner).orElseThrow().isUp()) {
        missing.add(seed);
      }
    }
    var unknown = missing.stream().filter(seed -> !seedOwners.containsKey(seed)).toList();
    // For a path without UDP. One at a time, so that absent hosts do not use up the few syncs.
    if (!unknown.isEmpty()
        && streams.syncs() == 0
        && context.random.nextInt(context.table.upCount()) == 0) {
      sync.with(unknown.get(context.random.nextInt(unknown.size())));
    }
    for (int i = SEEDS_PER_TICK; i > 0 && !missing.isEmpty(); i--) {
      var seed = missing.remove(context.random.nextInt(missing.size()));
      context.sendBare(
          seed, new Packet.Ping(context.nextSequence(), new Packet.AnyNode()), List.of());
    }
  }
}
