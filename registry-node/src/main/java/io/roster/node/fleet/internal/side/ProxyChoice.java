package io.roster.node.fleet.internal.side;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.store.NodeTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Chooses the proxy of a guest from the views that its peers report. Not thread-safe. */
final class ProxyChoice {

  /** A member whose view is so much older than another's has a bad link to the guest. */
  private static final long LAG_NANOS = Duration.ofSeconds(1).toNanos();

  private final Map<NodeId, NodeTable.Side> views = new HashMap<>();
  private final Map<NodeId, Long> viewedNanos = new HashMap<>();
  private final Set<NodeId> guests = new HashSet<>();

  /** The peers that have given up their copies, and may be in any store now. */
  private final Set<NodeId> merged = new HashSet<>();

  private long startNanos;

  /** This node is no guest. */
  void reset(long now) {
    views.clear();
    viewedNanos.clear();
    guests.clear();
    merged.clear();
    startNanos = now;
  }

  void onGuest(NodeId peer) {
    guests.add(peer);
  }

  void onView(NodeId peer, NodeTable.Side store, long now) {
    guests.remove(peer);
    viewedNanos.put(peer, now);
    NodeTable.Side before = views.put(peer, store);
    if (before != null && before.version() != store.version()) {
      merged.add(peer);
    }
  }

  /** The guest has turned to another store, so earlier merges no longer matter. */
  void onOtherStore() {
    merged.clear();
  }

  boolean hasMerged(NodeId peer) {
    return merged.contains(peer);
  }

  Optional<Set<NodeId>> membersOf(NodeId peer) {
    return Optional.ofNullable(views.get(peer)).map(NodeTable.Side::nodes);
  }

  /** Prefers the current one, and then another of the members, even before it has replied. */
  Optional<NodeId> choose(
      Optional<NodeId> current, Set<NodeId> members, Predicate<NodeId> canServe) {
    Predicate<NodeId> isAble = canServe.and(this::mayHaveStore);
    List<NodeId> known =
        Stream.concat(current.stream(), members.stream().sorted())
            .filter(isAble.and(it -> !hasMerged(it)))
            .toList();
    long latest = known.stream().mapToLong(this::viewedAt).max().orElse(0);
    return known.stream()
        .filter(it -> latest - viewedAt(it) < LAG_NANOS)
        .findFirst()
        .or(() -> views.keySet().stream().filter(isAble).sorted().findFirst());
  }

  private boolean mayHaveStore(NodeId peer) {
    return !guests.contains(peer) && membersOf(peer).map(it -> it.contains(peer)).orElse(true);
  }

  private long viewedAt(NodeId peer) {
    return viewedNanos.getOrDefault(peer, startNanos);
  }
}
