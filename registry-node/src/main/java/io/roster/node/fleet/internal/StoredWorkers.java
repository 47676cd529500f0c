package io.roster.node.fleet.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.CodecException;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.shard.StoreClient;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.Upgrade;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads workers and kept states from the store, on the caller's thread. Thread-safe. */
final class StoredWorkers implements KeptStates {

  private static final int PAGE_MAX = 10_000;
  private static final int KEPT_MAX = 10_000;
  private static final long STATUS_NANOS = Duration.ofMillis(500).toNanos();
  private static final Duration STATUS_WAIT = Duration.ofSeconds(3);

  private static final Comparator<String> BY_BYTES =
      Comparator.comparing(
          ByteString::copyFromUtf8, ByteString.unsignedLexicographicalComparator());

  private record Reading(Map<String, Long> ids, List<String> warnings, long kept) {}

  private final ShardHost host;

  /** Readers leave the other connections to the workers. */
  private final Semaphore readers = new Semaphore(1, true);

  private CompletableFuture<Boolean> refreshed = CompletableFuture.completedFuture(true);
  private volatile Reading reading = new Reading(Map.of(), List.of(), 0);
  private volatile long readNanos = System.nanoTime() - STATUS_NANOS;

  StoredWorkers(ShardHost host) {
    this.host = host;
  }

  /**
   * An interrupt would close the connection, so it is put aside.
   *
   * @param unknown see {@link MemoryHost#read}
   */
  <T> T read(StoreClient.Query<T> query, T unknown) {
    Optional<Upgrade> upgrade = host.upgrading();
    if (upgrade.isPresent()) {
      throw new IllegalStateException("cannot read the store yet: " + upgrade.get().describe());
    }
    boolean wasInterrupted = Thread.interrupted();
    readers.acquireUninterruptibly();
    try {
      Optional<String> outage = host.certainOutage();
      if (outage.isPresent()) {
        throw new IllegalStateException(outage.get());
      }
      return host.memory.isPresent()
          ? host.memory.get().read(query, unknown)
          : query.on(host.workers);
    } catch (StoreException e) {
      throw new IllegalStateException("cannot read the store: " + e.getMessage(), e);
    } finally {
      readers.release();
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  boolean isDesired(ProcessName name) {
    Optional<Upgrade> upgrade = host.upgrading();
    if (upgrade.isPresent()) {
      return upgrade.get().workers.find(name).isPresent();
    }
    ShardId shard = host.addresses.shardOf(name).orElse(null);
    return shard != null
        && (shard.isDeclared()
            || host.names.table.whereis(name).isPresent()
            || read(store -> store.exists(shard.name(), name), false));
  }

  Optional<NodeName> placeOf(ShardId shard) {
    return (shard.isDeclared()
            ? host.node.directory.find(shard).map(Header::type)
            : Optional.of(shard.name()))
        .flatMap(type -> host.node.placement.place(type, shard))
        .map(NodeId::name);
  }

  List<WorkerView> all() {
    var all = new ArrayList<WorkerView>();
    for (String after = ""; ; after = all.getLast().name().value()) {
      List<WorkerView> page = page(after, PAGE_MAX);
      all.addAll(page);
      if (page.size() < PAGE_MAX) {
        all.sort(Comparator.comparing(WorkerView::name));
        return all;
      }
    }
  }

  List<WorkerView> page(String after, int limit) {
    checkArgument(
        limit >= 1 && limit <= PAGE_MAX, "expected a limit of 1 to %s, got: %s", PAGE_MAX, limit);
    var page = new TreeMap<String, WorkerView>(BY_BYTES);
    Map<String, Long> counts =
        host.upgrading().isPresent() ? Map.of() : read(WorkerStore::counts, Map.of());
    for (String type : counts.keySet()) {
      for (var row : living(type, after, limit)) {
        page.put(row.name().value(), viewOfId(type, row.name(), row.generation()));
      }
    }
    declared()
        .filter(worker -> BY_BYTES.compare(worker.name().value(), after) > 0)
        .forEach(worker -> page.put(worker.name().value(), worker));
    return page.values().stream().limit(limit).toList();
  }

  /**
   * Reads on past deleted workers, until it has at least {@code limit} others or there are none.
   */
  private List<WorkerStore.Listed> living(String type, String after, int limit) {
    var living = new ArrayList<WorkerStore.Listed>();
    String last = after;
    for (int size = limit; ; size = Math.max(limit, WorkerStore.BATCH_MAX)) {
      List<WorkerStore.Listed> rows = scan(type, last, size);
      rows.stream().filter(row -> !row.isDeleted()).forEach(living::add);
      if (rows.size() < size || living.size() >= limit) {
        return living;
      }
      last = rows.getLast().name().value();
    }
  }

  private List<WorkerStore.Listed> scan(String type, String after, int limit) {
    return read(store -> store.scan(type, after, limit), List.of());
  }

  List<WorkerView> active(Predicate<ProcessName> isWantedId) {
    var all = new ArrayList<>(declared().toList());
    host.names
        .table
        .names()
        .filter(isWantedId)
        .filter(name -> host.node.directory.find(ShardId.declared(name)).isEmpty())
        .forEach(
            name ->
                host.addresses
                    .shardOf(name)
                    .map(shard -> viewOfId(shard.name(), name, 0))
                    .filter(view -> !view.isIdle())
                    .ifPresent(all::add));
    return all;
  }

  /** During an upgrade, these are all workers. */
  private Stream<WorkerView> declared() {
    Optional<Upgrade> upgrade = host.upgrading();
    if (upgrade.isPresent()) {
      return upgrade.get().workers.all().stream();
    }
    return host.node.directory.all().stream()
        .filter(header -> header.shard().isDeclared())
        .map(
            header -> {
              ProcessName name = header.shard().key();
              boolean isLost = host.names.table.isUnreachable(name);
              Optional<Pid> pid = host.names.table.whereis(name).filter(_ -> !isLost);
              return new WorkerView(
                  name,
                  header.type(),
                  header.generation(),
                  pid,
                  placeOf(header.shard()),
                  isLost,
                  false);
            });
  }

  private WorkerView viewOfId(String type, ProcessName name, long generation) {
    Optional<Pid> pid = host.names.table.whereis(name);
    return new WorkerView(
        name,
        type,
        generation,
        pid,
        placeOf(host.addresses.shardOf(type, name)),
        false,
        pid.isEmpty());
  }

  /** Reads the counts and warnings again, unless they are recent or the store is away. */
  void refresh(Database database) {
    if (host.store.problem().isEmpty()) {
      var _ = Waits.await(startReading(database), STATUS_WAIT, false);
    }
  }

  private synchronized CompletableFuture<Boolean> startReading(Database database) {
    if (refreshed.isDone() && System.nanoTime() - readNanos >= STATUS_NANOS) {
      refreshed =
          host.store
              .ask(
                  store ->
                      new Reading(store.counts(), database.warnings(), store.kept(KEPT_MAX).size()))
              .handle(
                  (result, _) -> {
                    reading = result == null ? reading : result;
                    readNanos = System.nanoTime();
                    return true;
                  });
    }
    return refreshed;
  }

  /** Does not block. */
  NodeFleet.StoreStatus status(Database database) {
    Reading last = reading;
    return new NodeFleet.StoreStatus(
        database.location(),
        host.node.side.standing(),
        host.store.problem(),
        host.node.side.nodes(),
        last.ids,
        last.warnings,
        last.kept,
        database.goneBack());
  }

  @Override
  public List<KeptState> list() {
    return host
        .upgrading()
        .map(upgrade -> upgrade.workers.kept())
        .orElseGet(() -> read(store -> store.kept(KEPT_MAX), List.of()))
        .stream()
        .map(
            it ->
                new KeptState(
                    it.name(),
                    it.id(),
                    it.node(),
                    Instant.ofEpochMilli(it.sinceMillis()),
                    it.bytes()))
        .toList();
  }

  @Override
  public Optional<Object> read(ProcessName worker, String id) throws CodecException {
    Kept kept = read(store -> store.findKept(worker, id), Optional.<Kept>empty()).orElse(null);
    if (kept == null) {
      return Optional.empty();
    }
    WorkerType<?, ?, ?> type = host.runtime.types.get(kept.type());
    if (type == null) {
      throw new IllegalStateException(
          "expected a node with the type of worker %s (%s), got: %s"
              .formatted(worker, kept.type(), host.runtime.types.keySet()));
    }
    StateSnapshot state = StateSnapshot.of(RowBytes.decode(kept.state())).orElse(null);
    return Optional.of(
        state == null ? "deleted" : host.runtime.ports.messages().decodeStoredForm(type, state));
  }

  @Override
  public boolean discard(ProcessName worker, String id) {
    host.freeze.requireOff("discard a state of worker " + worker);
    return read(store -> store.discard(worker, id), false);
  }
}
