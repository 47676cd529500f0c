package io.roster.node.internal.metrics;

import static java.util.stream.Collectors.toSet;

import com.google.common.hash.Hashing;
import com.google.common.math.IntMath;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.SystemStats;
import io.roster.core.time.Ticker;
import io.roster.node.common.internal.meters.CachedScan;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.host.storage.MemoryStatus;
import io.roster.node.internal.NodeParts;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The scans that metrics and the status page share. None reads the idle ids. Thread-safe. */
public final class NodeScans {
  /** A sample has at most so many running workers, and as many that do not run. */
  private static final int SAMPLE_MAX = 2_000;

  private final NodeFleet fleet;
  private final WorkerNames running;
  private final StoreWatch store;
  private final Supplier<SystemStats.Mailboxes> mailboxes;
  private final Supplier<WorkerCensus> workers;
  private final Supplier<WorkerSample> sample;
  private final Supplier<Integer> names;

  public NodeScans(NodeParts parts) {
    fleet = parts.fleet();
    running = parts.services().replica().workers;
    store = new StoreWatch(fleet.admin(), parts.membership(), parts.system().ticker());
    // Mailboxes are scanned all the time, workers and names only for a reader.
    mailboxes = new CachedScan<>(parts.system()::mailboxes, Ticker.SYSTEM, 200);
    int ratio = 50;
    workers = new CachedScan<>(this::count, Ticker.SYSTEM, ratio);
    sample = new CachedScan<>(() -> select(workers.get()), Ticker.SYSTEM, ratio);
    names = new CachedScan<>(() -> Math.toIntExact(parts.names().count("")), Ticker.SYSTEM, ratio);
  }

  public SystemStats.Mailboxes mailboxes() {
    return mailboxes.get();
  }

  public WorkerCensus workers() {
    return workers.get();
  }

  public WorkerSample sample() {
    return sample.get();
  }

  /** The number of global names. */
  public int names() {
    return names.get();
  }

  /** Empty without a database. Waits for it for at most three seconds. */
  public Optional<StoreHealth> store() {
    return store.read();
  }

  /** Does not wait: a database is as of the last {@link #store}. Empty until the store answers. */
  public Optional<StoredStates> states() {
    return fleet
        .admin()
        .storeStatus()
        .map(it -> StoredStates.inDatabase(it.ids(), it.kept()))
        .or(() -> fleet.admin().memoryStatus().map(NodeScans::describe));
  }

  private static StoredStates describe(MemoryStatus it) {
    int lostPercent = it.isUsed() ? it.lostPercent() : 0;
    return new StoredStates(
        it.ids(), it.kept(), it.fill(), it.bytes(), lostPercent, it.lostAtStop());
  }

  /** Notes which members are outside the working side. Does not use the database. */
  public void observeSide() {
    store.observe();
  }

  private WorkerCensus count() {
    List<WorkerView> listed = fleet.stored().active(_ -> false);
    var byNode = new HashMap<NodeId, Integer>();
    var byType = new HashMap<String, Integer>();
    Set<ProcessName> declared = listed.stream().map(WorkerView::name).collect(toSet());
    running
        .names()
        .forEach(
            name -> {
              int slash = name.value().indexOf('/');
              Pid pid = running.whereis(name).orElse(null);
              if (pid != null && slash > 0 && !declared.contains(name)) {
                byNode.merge(pid.node(), 1, Integer::sum);
                byType.merge(name.value().substring(0, slash), 1, Integer::sum);
              }
            });
    return new WorkerCensus(listed, byNode, byType);
  }

  /** Selects by the hash of the name, so that the same workers stay in the sample. */
  private WorkerSample select(WorkerCensus census) {
    int all = census.listed().size() + census.runningIds().values().stream().mapToInt(n -> n).sum();
    // Half of the limit leaves room for an uneven hash.
    int stride = IntMath.ceilingPowerOfTwo(Math.max(1, Math.ceilDiv(all, SAMPLE_MAX / 2)));
    Predicate<ProcessName> isDrawn =
        name -> Hashing.murmur3_32_fixed().hashInt(name.value().hashCode()).asInt() % stride == 0;
    List<WorkerView> active = fleet.stored().active(isDrawn);
    var absent = active.stream().filter(it -> it.pid().isEmpty());
    var running = active.stream().filter(it -> it.pid().isPresent() && isDrawn.test(it.name()));
    return new WorkerSample(
        Stream.concat(absent.limit(SAMPLE_MAX), running.limit(SAMPLE_MAX)).toList(), stride);
  }
}
