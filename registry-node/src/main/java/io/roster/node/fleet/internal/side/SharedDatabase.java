package io.roster.node.fleet.internal.side;

import static java.util.stream.Collectors.toMap;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.store.NodeTable.Presence;
import io.roster.node.fleet.internal.store.NodeTable.Roll;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which nodes use the same live database as this one. A backup has the id and the rows of
 * its original, but those rows never change. Confined to its node's thread, except for {@link
 * #isProven} and {@link #hasWorked}.
 *
 * <p>A node is <em>proven</em> once its row has appeared or changed between two readings. A side is
 * stored only with nodes that its writer has proven, so a newcomer that finds itself in the side
 * has proof in both directions.
 *
 * <p>A lack of proof only makes a newcomer wait, because the other node may have lost its
 * connection. The newcomer stops if that node reports beats which this database lacks.
 */
final class SharedDatabase {

  /** A crash of the database loses fewer beats than this. */
  private static final int BEATS_LOST_MAX = 25;

  /** How long the row of a peer may lack its beats. Release 7 waits as long. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(2).toNanos();

  /** The beats that the row of a peer must have, and since when. */
  private record Claim(long beats, long nanos) {}

  private final NodeId self;
  private final Set<NodeId> proven = ConcurrentHashMap.newKeySet();

  /** The linked nodes that have reported beats, which only a node that has worked does. */
  private final Set<NodeId> working = new HashSet<>();

  /** Of the unproven nodes to which this one would have to yield. */
  private final Map<NodeId, Claim> claims = new HashMap<>();

  /** Null before the first reading. */
  private @Nullable Map<NodeId, Long> lastBeats;

  /** The incarnation of the oldest node of the last side that this one was in. */
  private long oldest;

  private volatile boolean hasWorked;

  SharedDatabase(NodeId self) {
    this.self = self;
    proven.add(self);
  }

  boolean isProven(NodeId node) {
    return proven.contains(node);
  }

  /** Whether this node has ever been in the stored side. */
  boolean hasWorked() {
    return hasWorked;
  }

  void onRoll(Roll roll, Set<NodeId> reached) {
    Map<NodeId, Long> before = lastBeats;
    Map<NodeId, Long> now = roll.nodes().stream().collect(toMap(Presence::node, Presence::beats));
    lastBeats = now;
    Set<NodeId> side = roll.side().nodes();
    proven.removeIf(
        it ->
            !now.containsKey(it)
                && !reached.contains(it)
                && !side.contains(it)
                && !it.equals(self));
    claims.entrySet().removeIf(it -> now.getOrDefault(it.getKey(), 0L) >= it.getValue().beats);
    if (before != null) {
      roll.nodes().stream()
          .filter(row -> !Objects.equals(before.get(row.node()), row.beats()))
          .forEach(row -> proven.add(row.node()));
    }
    onSide(side);
  }

  void onSide(Set<NodeId> side) {
    if (side.contains(self)) {
      proven.addAll(side);
      hasWorked = true;
      oldest = side.stream().mapToLong(NodeId::incarnation).min().orElseThrow();
    }
  }

  /** Of two groups that have both worked, the one with the oldest node stays. */
  void onBeats(NodeId peer, long count, long nowNanos) {
    if (count > 0) {
      working.add(peer);
    }
    if (count > BEATS_LOST_MAX && (!hasWorked || peer.incarnation() < oldest)) {
      claims.putIfAbsent(peer, new Claim(count - BEATS_LOST_MAX, nowNanos));
    }
  }

  void onLinkDown(NodeId peer) {
    claims.remove(peer);
    working.remove(peer);
  }

  /** Whether this node may store a side. A newcomer first proves all that may have been working. */
  boolean mayStore(Set<NodeId> side, Set<NodeId> reached) {
    return proven.containsAll(side)
        && (hasWorked
            || reached.stream()
                .filter(it -> it.incarnation() < self.incarnation() || working.contains(it))
                .allMatch(proven::contains));
  }

  /** Whether this node may turn out to be the one on a copy. */
  boolean isInDoubt() {
    return !proven.containsAll(claims.keySet());
  }

  /** The nodes whose beats a reading that began at this time has lacked for too long. */
  List<NodeId> onOtherDatabases(long askedNanos) {
    return claims.entrySet().stream()
        .filter(it -> !isProven(it.getKey()) && askedNanos - it.getValue().nanos >= PATIENCE_NANOS)
        .map(Map.Entry::getKey)
        .toList();
  }
}
