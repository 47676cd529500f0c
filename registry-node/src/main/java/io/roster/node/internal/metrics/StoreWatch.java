package io.roster.node.internal.metrics;

import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.internal.FleetAdmin;
import io.roster.node.fleet.internal.host.storage.StoreStatus;
import io.roster.node.fleet.internal.side.Standing;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the {@link StoreHealth}, and times the members outside the working side. Thread-safe. */
final class StoreWatch {
  /** Joining the working side takes less. */
  private static final long OUTSIDE_NANOS = Duration.ofSeconds(10).toNanos();

  private final FleetAdmin fleet;
  private final Membership membership;
  private final Ticker ticker;
  private Map<NodeId, Long> outsideSinceNanos = Map.of();

  StoreWatch(FleetAdmin fleet, Membership membership, Ticker ticker) {
    this.fleet = fleet;
    this.membership = membership;
    this.ticker = ticker;
  }

  /** Call it every few seconds. It does not use the database. */
  void observe() {
    var _ = fleet.storeStatus().map(this::outsiders);
  }

  /** Empty without a database. Waits for it for at most three seconds. */
  Optional<StoreHealth> read() {
    return fleet.readStoreStatus().map(this::describe);
  }

  private StoreHealth describe(StoreStatus store) {
    return new StoreHealth(
        store.location(),
        store.problem().orElse(""),
        store.standing() == Standing.OUTSIDE,
        names(store.side().stream()),
        outsiders(store),
        store.ids(),
        store.warnings(),
        StoreHealth.goneBack(store.goneBack(), Instant.now()));
  }

  private synchronized List<String> outsiders(StoreStatus store) {
    long now = ticker.nowNanos();
    var since = new HashMap<NodeId, Long>();
    // Otherwise this node's own problem says more.
    if (store.problem().isEmpty() && store.standing() != Standing.OUTSIDE) {
      membership.members().stream()
          .filter(member -> member.isUp() && !store.side().contains(member.id()))
          .forEach(it -> since.put(it.id(), outsideSinceNanos.getOrDefault(it.id(), now)));
    }
    outsideSinceNanos = since;
    return names(Maps.filterValues(since, at -> now - at >= OUTSIDE_NANOS).keySet().stream());
  }

  private static List<String> names(Stream<NodeId> nodes) {
    return nodes.map(node -> node.name().value()).distinct().sorted().toList();
  }
}
