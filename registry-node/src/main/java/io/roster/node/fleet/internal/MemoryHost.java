package io.roster.node.fleet.internal;

import com.google.common.util.concurrent.RateLimiter;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.memory.Census;
import io.roster.node.fleet.internal.memory.Keys;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.memory.WorkersFile;
import io.roster.node.fleet.internal.shard.Slot;
import io.roster.node.fleet.internal.shard.StoreClient;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.internal.metrics.NodeMeters;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the memory store to a node. Loads and commits go straight to their partitions, so that a
 * slow partition delays no other. Surveys keep the node's picture of the store current.
 * Thread-safe, except for {@link #tick}.
 */
final class MemoryHost implements StoreClient {

  private static final Logger LOG = LoggerFactory.getLogger(MemoryHost.class);

  private static final Duration RETRY_DELAY = Duration.ofMillis(30);

  /** How often the store is surveyed: at least, at most, and until a survey succeeds. */
  private static final long SURVEY_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long SURVEY_SOON_NANOS = Duration.ofMillis(500).toNanos();
  private static final long SURVEY_AGAIN_NANOS = Duration.ofMillis(50).toNanos();

  /** Longer than a failover. */
  private static final long OUTAGE_NANOS = Duration.ofSeconds(4).toNanos();

  private static final int WAKES_MAX = 10_000;

  private static final Optional<String> FULL =
      Optional.of(
          "the memory store is full: delete workers, give the nodes more heap, or use a database");

  final MemoryStore store;

  private final ShardHost host;
  private final MemoryPartitions partitions;
  private final Optional<WorkersFile> file;
  private final RateLimiter notices = RateLimiter.create(0.1);
  private volatile boolean isClosed;
  private volatile Optional<String> problem = Optional.empty();
  private volatile NodeTable.Side side = NodeTable.Side.NONE;

  // Confined to the part.
  private boolean isSurveying;
  private boolean isOutdated;
  private long surveyNanos;
  private long declarations;
  private OptionalLong failingSince = OptionalLong.empty();
  private long kept;
  private int lost;

  MemoryHost(ShardHost host, FleetOptions options) {
    this.host = host;
    partitions = host.setup.partitions();
    store = new MemoryStore(partitions, () -> host.node.directory.all());
    file =
        options
            .dataDirectory()
            .map(directory -> new WorkersFile(directory, host.runtime.self, this::isId));
    surveyNanos = host.nowNanos() - SURVEY_NANOS;
  }

  private boolean isId(String type, ProcessName name, ByteString args) {
    return host.upgrade.filter(it -> it.workers.isId(type, name, args)).isPresent();
  }

  void start() {
    partitions.onLoss(which -> host.execute(() -> restore(which)));
  }

  /** Running workers have their states, which these partitions may have lost. */
  private void restore(IntPredicate partition) {
    isOutdated = true;
    host.node.shards().stream()
        .filter(shard -> partition.test(Keys.partition(shard.lease().shard())))
        .forEach(shard -> shard.slots().forEach(Slot::check));
  }

  /** As of the last tick. */
  NodeTable.Side side() {
    return side;
  }

  Optional<String> problem() {
    return problem;
  }

  Optional<String> refuseGrowth() {
    if (!store.census.isFull()) {
      return Optional.empty();
    }
    if (notices.tryAcquire()) {
      LOG.warn("{}: {}", host.runtime.self, FULL.orElseThrow());
    }
    return FULL;
  }

  Optional<NodeFleet.MemoryStatus> status() {
    return store
        .census
        .report()
        .map(
            it ->
                new NodeFleet.MemoryStatus(
                    store.census.fill(),
                    it.bytes(),
                    it.ids(),
                    it.lostPercent(),
                    it.lostAtStop(),
                    it.kept()));
  }

  void acceptLoss() {
    try {
      store.census.acceptLoss();
      var _ = store.census.survey(host.nowMicros());
    } catch (StoreException e) {
      throw new IllegalStateException("cannot reach the store: " + e.getMessage(), e);
    }
  }

  /** Brings the data directory up to date, if the store answers. Never completes exceptionally. */
  CompletableFuture<Boolean> save() {
    return file.isPresent() && store.census.report().isPresent()
        ? host.store.ask(_ -> surveyAndSave()).exceptionally(_ -> false)
        : CompletableFuture.completedFuture(false);
  }

  void close() {
    isClosed = true;
    file.ifPresent(WorkersFile::close);
  }

  /**
   * Runs a query on the caller's thread, and repeats it during a failover.
   *
   * @param unknown the result before this node has found the store, and after it has closed
   */
  <T> T read(Query<T> query, T unknown) throws StoreException {
    long startNanos = System.nanoTime();
    while (!isClosed && store.census.report().isPresent()) {
      try {
        return query.on(store);
      } catch (StoreException e) {
        if (problem.isPresent() || System.nanoTime() - startNanos >= OUTAGE_NANOS) {
          throw e;
        }
        Uninterruptibles.sleepUninterruptibly(RETRY_DELAY);
      }
    }
    return unknown;
  }

  // Surveys

  /** Runs on the part. */
  void tick() {
    NodeTable.Side now = partitions.side();
    boolean isUsable = !now.nodes().isEmpty();
    now = store.census.report().isPresent() ? now : new NodeTable.Side(now.version(), Set.of());
    isOutdated |= !now.equals(side) || declarations != host.node.directory.declarations();
    side = now;
    declarations = host.node.directory.declarations();
    long interval =
        (failingSince.isPresent() || now.nodes().isEmpty()) && isUsable
            ? SURVEY_AGAIN_NANOS
            : isOutdated ? SURVEY_SOON_NANOS : SURVEY_NANOS;
    if (!isSurveying && host.nowNanos() - surveyNanos >= interval) {
      survey();
    }
  }

  private void survey() {
    isSurveying = true;
    isOutdated = false;
    surveyNanos = host.nowNanos();
    host.store.submitUrgent(
        _ -> surveyAndSave(),
        new Reply<Boolean>() {
          @Override
          public void onResult(Boolean hasRestored) {
            isSurveying = false;
            failingSince = OptionalLong.empty();
            problem = Optional.empty();
            if (hasRestored) {
              host.node.notice(file.orElseThrow().names());
            }
            onReport(store.census.report().orElseThrow());
          }

          @Override
          public void onFailure(StoreException failure) {
            isSurveying = false;
            isOutdated = true;
            failingSince = OptionalLong.of(failingSince.orElse(surveyNanos));
            boolean isOutage = host.nowNanos() - failingSince.getAsLong() >= OUTAGE_NANOS;
            boolean hasWorked = store.census.report().isPresent();
            problem = Optional.ofNullable(failure.getMessage()).filter(_ -> isOutage && hasWorked);
          }
        });
  }

  /** Returns whether the store has just got the workers of the file. */
  private synchronized boolean surveyAndSave() throws StoreException {
    boolean mayRun = host.upgrading().isEmpty();
    Census.Report report = store.census.survey(host.nowMicros());
    return mayRun && file.isPresent() && file.get().update(store.census, report, host.nowMicros());
  }

  private void onReport(Census.Report report) {
    if (report.lost() > lost) {
      LOG.warn(
          "{}: {} of {} partitions of the memory store have no copy on the nodes that it reaches",
          host.runtime.self,
          report.lost(),
          MemoryPartitions.COUNT);
      restore(_ -> true);
    }
    if (report.kept() != kept && report.kept() > 0) {
      var _ =
          host.store
              .ask(from -> from.kept(WAKES_MAX))
              .thenAccept(all -> all.forEach(this::wakeToMerge));
    }
    lost = report.lost();
    kept = report.kept();
  }

  /** Otherwise an idle worker would show a conflict that needs no operator. */
  private void wakeToMerge(Kept.Summary state) {
    WorkerType<?, ?, ?> type = host.runtime.types.get(state.type());
    if (type != null && type.merge().isPresent() && type.idOf(state.name()).isPresent()) {
      ShardId shard = host.addresses.shardOf(state.type(), state.name());
      if (host.node
          .placement
          .place(state.type(), shard)
          .equals(Optional.of(host.runtime.system.node()))) {
        var _ =
            new RoutedRef<>(host, new Parcels.Address(shard, state.name(), ""))
                .wake(Duration.ofSeconds(10));
      }
    }
  }

  // The store

  @Override
  public void load(WorkerStore.Load load, Reply<Row> reply) {
    long startNanos = System.nanoTime();
    store.load(
        load,
        row -> {
          NodeMeters meters = host.runtime.meters;
          meters.storeReads.record(System.nanoTime() - startNanos);
          StoreMeter.measure(meters, load.lease(), row.state().orElse(ByteString.EMPTY));
          reply.onResult(row);
        },
        failure -> {
          host.runtime.meters.storeReads.record(System.nanoTime() - startNanos);
          failLater(reply, failure);
        });
  }

  @Override
  public void commit(Change change, Reply<Change.Result> reply) {
    NodeMeters meters = host.runtime.meters;
    StoreMeter.measure(meters, change.lease(), change.state());
    long startNanos = System.nanoTime();
    store.commit(
        change,
        result -> {
          meters.storeWrites.record(System.nanoTime() - startNanos);
          reply.onResult(result);
        },
        failure -> {
          meters.storeWrites.record(System.nanoTime() - startNanos);
          failLater(reply, failure);
        });
  }

  private void failLater(Reply<?> reply, StoreException failure) {
    var _ = host.runtime.part.after(RETRY_DELAY, () -> reply.onFailure(failure));
  }

  @Override
  public <T> void submit(Query<T> query, Reply<T> reply) {
    host.store.submit(query, reply);
  }

  @Override
  public <T> void submitUrgent(Query<T> query, Reply<T> reply) {
    host.store.submitUrgent(query, reply);
  }
}
