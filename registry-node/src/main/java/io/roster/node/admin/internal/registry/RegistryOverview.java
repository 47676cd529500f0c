package io.roster.node.admin.internal.registry;

import com.google.common.collect.Streams;
import io.roster.core.time.Ticker;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.common.internal.meters.CachedScan;
import io.roster.node.internal.NodeParts;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.ClaimHolder;
import io.roster.node.names.internal.history.NameHistory;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.names.internal.turns.LineHost;
import io.roster.node.names.internal.turns.LineTable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The registry on the status page, which asks for it each second. It reads only the first rows of
 * sorted tables, so its cost does not grow with the names. Thread-safe.
 */
public final class RegistryOverview {
  private static final int ROWS_MAX = 50;
  private static final int NAMES_PER_LEASE = 3;

  private final RegistryService registry;
  private final GlobalNames names;
  private final Replica replica;
  private final LineTable lines;
  private final RegistryChanges changes;
  private final Supplier<Long> lockCount;

  /** The components are JSON keys. */
  record Overview(
      int rowsMax,
      int leaseCount,
      long lockCount,
      int watchCount,
      List<HeldName> names,
      List<ListedLock> locks,
      List<ListedLease> leases,
      List<RegistryChanges.Change> changes) {}

  /** The holder is as in {@link ListedLock}. */
  record HeldName(
      String name,
      String holder,
      String holderNode,
      String holderAddress,
      String lease,
      Map<String, String> metadata) {}

  public RegistryOverview(NodeParts parts, ClusterHistory history) {
    registry = parts.services().registry();
    names = parts.names();
    replica = parts.services().replica();
    lines = LineHost.of(parts.system()).table;
    changes = new RegistryChanges(registry.leases(), parts.fleet().refs()::isWorker, history);
    NameHistory.of(parts.system()).listen(changes::ownerEnded);
    lockCount = new CachedScan<>(() -> replica.count(Claim.LOCK_PREFIX), Ticker.SYSTEM, 50);
  }

  public void install(AdminRoutes routes) {
    registry.leases().listen(changes);
    var _ = names.watchAll(changes);
    routes.get("/picture/registry", request -> read(request.optional("prefix", "")));
  }

  public long lockCount() {
    return lockCount.get();
  }

  private Overview read(String prefix) {
    var leases = registry.leases();
    var first = Streams.stream(leases.after("")).limit(ROWS_MAX).toList();
    return new Overview(
        ROWS_MAX,
        leases.count(),
        lockCount(),
        registry.directory().openWatches(),
        names.streamClaims(prefix).limit(ROWS_MAX).map(this::row).toList(),
        Streams.stream(replica.claims(Claim.LOCK_PREFIX, ""))
            .limit(ROWS_MAX)
            .map(it -> ListedLock.of(it, replica.table, leases, lines))
            .toList(),
        new LeaseAdminRoutes(registry).rows(first, NAMES_PER_LEASE),
        changes.newestFirst());
  }

  private HeldName row(Claim claim) {
    ClaimHolder holder = registry.leases().holderOf(claim);
    return new HeldName(
        claim.name().value(),
        holder.lease().isEmpty() ? "process on " + holder.node() : holder.name(),
        holder.node(),
        holder.address(),
        holder.lease(),
        new TreeMap<>(claim.metadata()));
  }
}
