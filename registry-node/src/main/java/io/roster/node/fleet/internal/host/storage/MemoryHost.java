package io.roster.node.fleet.internal.host.storage;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.net.internal.Waits;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.memory.Census;
import io.roster.node.fleet.internal.memory.Keys;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.memory.WorkersFile;
import io.roster.node.fleet.internal.shard.DeclaredShards;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreDemand;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.slf4j.Logger;

/**
 * Connects the memory store to a node. Surveys keep the node's picture of the store current.
 * Thread-safe, except for {@link #tick}.
 */
public final class MemoryHost implements StoreHost {

  private static final Logger LOG = Loggers.of(MemoryHost.class);

  /** How often the store is surveyed: at least, at most, and until a survey succeeds. */
  private static final long SURVEY_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long SURVEY_SOON_NANOS = Duration.ofMillis(500).toNanos();
  private static final long SURVEY_AGAIN_NANOS = Duration.ofMillis(50).toNanos();

  /** Replaces the first in a quiet cluster without worker types. */
  private static final long SURVEY_RESTING_NANOS = Duration.ofSeconds(10).toNanos();

  /** Longer than a failover. */
  private static final long OUTAGE_NANOS = Duration.ofSeconds(4).toNanos();

  /** How long the first user of a dormant store waits for it. */
  private static final Duration START_WAIT = Duration.ofSeconds(30);

  private static final MemoryStatus EMPTY = new MemoryStatus(0, 0, Map.of(), 0, 0, 0, false);

  private static final int WAKES_MAX = 10_000;

  private static final Optional<String> FULL =
      Optional.of(
          "the memory store is full: delete workers, give the nodes more heap, or use a database");

  private final MemoryStore store;
  private final StoreLanes lanes;
  private final Directory directory;
  private final LocalShards shards;
  private final DeclaredShards declared;
  private final ShardLoop loop;
  private final Optional<WorkersFile> file;
  private final BooleanSupplier awaitsSeeds;
  private final ConversionMarker conversion;
  private final Consumer<Kept.Summary> onKept;
  private final StoreUse use;
  private final MemoryPartitions partitions;
  private final StoreDemand demand;
  private final LogLimit notices = LogLimit.everySeconds(10);
  private volatile boolean isJoining;
  private volatile boolean isClosed;
  private volatile Optional<String> problem = Optional.empty();

  // Confined to the part.
  private NodeTable.Side side = NodeTable.Side.NONE;
  private boolean isSurveying;
  private boolean isOutdated;
  private boolean hadRows;
  private long surveyNanos;
  private long declarations;
  private OptionalLong failingSince = OptionalLong.empty();
  private long kept;
  private int lost;

  public MemoryHost(
      MemoryStore store,
      StoreLanes lanes,
      Directory directory,
      LocalShards shards,
      DeclaredShards declared,
      ShardLoop loop,
      Optional<WorkersFile> file,
      BooleanSupplier awaitsSeeds,
      ConversionMarker conversion,
      Consumer<Kept.Summary> onKept,
      StoreUse use) {
    this.store = store;
    this.lanes = lanes;
    this.directory = directory;
    this.shards = shards;
    this.declared = declared;
    this.loop = loop;
    this.file = file;
    this.awaitsSeeds = awaitsSeeds;
    this.conversion = conversion;
    this.onKept = onKept;
    this.use = use;
    isJoining = !conversion.isFinished();
    file.ifPresent(it -> it.attach(store));
    partitions = store.partitions();
    partitions.holdWhile(() -> isJoining);
    demand = partitions.demand();
    surveyNanos = loop.nowNanos() - SURVEY_NANOS;
  }

  @Override
  public void start() {
    partitions.onLoss(which -> loop.execute(() -> restore(which)));
    if (file.filter(WorkersFile::hasWorkers).isPresent()) {
      demand.require();
    }
  }

  @Override
  public void require() {
    demand.require();
    if (demand.wasDormant()) {
      loop.execute(() -> {}); // ends its rest
      awaitStore();
    }
  }

  private void awaitStore() {
    BooleanSupplier isFound = () -> isClosed || store.census.report().isPresent();
    var _ = Waits.pollUninterruptibly(isFound, MemoryClient.RETRY_DELAY, START_WAIT);
  }

  @Override
  public boolean isDormant() {
    return !isJoining && demand.isDormant();
  }

  @Override
  public boolean isJoining() {
    return isJoining;
  }

  /** A node that decided before its seeds have replied would found a second store. */
  private void join() {
    boolean mayDecide = !awaitsSeeds.getAsBoolean();
    if (mayDecide && demand.isStarted()) {
      conversion.poll(() -> loop.execute(() -> {}));
    }
    if (isJoining
        && (knowsOpenShard() || (mayDecide && (demand.isDormant() || conversion.isFinished())))) {
      isJoining = false;
      loop.tickSoon();
    }
  }

  /** Another node runs workers, so callers need not wait for Hazelcast. */
  private boolean knowsOpenShard() {
    return directory.all().stream().anyMatch(header -> header.owner().isPresent());
  }

  /** Running workers have their states, which these partitions may have lost. */
  private void restore(IntPredicate partition) {
    isOutdated = true;
    shards.all().stream()
        .filter(shard -> partition.test(Keys.partition(shard.ownership().shard())))
        .forEach(shard -> shard.activations().forEach(Activation::check));
  }

  @Override
  public WorkerStore store() {
    return store;
  }

  @Override
  public boolean isUp() {
    return store.census.report().isPresent() && problem.isEmpty();
  }

  @Override
  public boolean isRebalancing() {
    return partitions.isRebalancing();
  }

  @Override
  public boolean isFull() {
    return store.census.isFull();
  }

  @Override
  public boolean lacksStates() throws StoreException {
    return store.census.survey(ShardLoop.nowMicros()).lostPercent() > 0;
  }

  /** The store fails for a moment with every node, which is no problem. */
  @Override
  public Optional<String> problem() {
    return problem;
  }

  @Override
  public Optional<String> refuseGrowth() {
    if (!store.census.isFull()) {
      return Optional.empty();
    }
    if (notices.allows()) {
      LOG.warn("{}: {}", loop.self().name(), FULL.orElseThrow());
    }
    return FULL;
  }

  public Optional<MemoryStatus> status() {
    if (demand.isDormant()) {
      return Optional.of(EMPTY);
    }
    return store
        .census
        .report()
        .map(
            it ->
                new MemoryStatus(
                    store.census.fill(),
                    it.bytes(),
                    it.ids(),
                    it.lostPercent(),
                    it.lostAtStop(),
                    it.kept(),
                    use.isUsed(it)));
  }

  public void acceptLoss() {
    if (demand.isDormant()) {
      return;
    }
    awaitStore(); // a node can be ready before
    Optional<String> refusal = store.census.eras.refusal();
    if (refusal.isPresent()) {
      throw new IllegalStateException("cannot accept a loss: " + refusal.get());
    }
    try {
      var _ = store.census.survey(ShardLoop.nowMicros(), true); // it may find further losses
      store.census.acceptLoss();
      var _ = store.census.survey(ShardLoop.nowMicros());
      loop.execute(() -> isOutdated = true);
    } catch (StoreException e) {
      throw new IllegalStateException("cannot reach the store: " + e.getMessage(), e);
    }
  }

  @Override
  public CompletableFuture<Boolean> save() {
    return file.isPresent() && store.census.report().isPresent()
        ? lanes.ask(_ -> surveyAndSave()).exceptionally(_ -> false)
        : CompletableFuture.completedFuture(false);
  }

  @Override
  public void close(boolean hasLeft) {
    isClosed = true;
    file.ifPresent(WorkersFile::close);
  }

  @Override
  public <T> T read(StoreClient.Query<T> query, T unknown) throws StoreException {
    long startNanos = System.nanoTime();
    while (!isClosed && store.census.report().isPresent()) {
      try {
        return query.on(store);
      } catch (StoreException e) {
        if (problem.isPresent() || System.nanoTime() - startNanos >= OUTAGE_NANOS) {
          throw e;
        }
        Uninterruptibles.sleepUninterruptibly(MemoryClient.RETRY_DELAY);
      }
    }
    return unknown;
  }

  // Surveys

  @Override
  public void tick() {
    join();
    if (demand.isDormant()) {
      var _ = loop.restIf(!isJoining);
      return;
    }
    use.observe();
    boolean isUsable = !partitions.side().nodes().isEmpty();
    NodeTable.Side now = store.side();
    isOutdated |= !now.equals(side) || declarations != directory.declarations();
    boolean hasRows = partitions.localBytes() > 0;
    isOutdated |= hasRows && !hadRows; // the data directory should soon know of the first state
    hadRows = hasRows;
    side = now;
    declarations = directory.declarations();
    boolean isSettled = !isOutdated && !now.nodes().isEmpty() && !isJoining;
    long routine = loop.restIf(isSettled && use.isNeedless()) ? SURVEY_RESTING_NANOS : SURVEY_NANOS;
    long interval =
        (failingSince.isPresent() || now.nodes().isEmpty() || store.census.eras.needsSurvey())
                && isUsable
            ? SURVEY_AGAIN_NANOS
            : isOutdated ? SURVEY_SOON_NANOS : routine;
    if (!isSurveying && loop.nowNanos() - surveyNanos >= interval) {
      survey();
    }
  }

  private void survey() {
    isSurveying = true;
    isOutdated = false;
    surveyNanos = loop.nowNanos();
    lanes.submitUrgent(
        _ -> surveyAndSave(), StoreClient.Reply.of(this::onSurveyed, this::onSurveyFailed));
  }

  private void onSurveyed(boolean hasRestored) {
    isSurveying = false;
    failingSince = OptionalLong.empty();
    problem = Optional.empty();
    if (hasRestored) {
      declared.notice(file.orElseThrow().names());
    }
    onReport(store.census.report().orElseThrow());
  }

  private void onSurveyFailed(StoreException failure) {
    isSurveying = false;
    isOutdated = true;
    failingSince = OptionalLong.of(failingSince.orElse(surveyNanos));
    boolean isOutage = loop.nowNanos() - failingSince.getAsLong() >= OUTAGE_NANOS;
    boolean hasWorked = store.census.report().isPresent();
    problem = Optional.ofNullable(failure.getMessage()).filter(_ -> isOutage && hasWorked);
  }

  /** Returns whether the store has just got the workers of the file. */
  private synchronized boolean surveyAndSave() throws StoreException {
    if (file.isPresent()) {
      return file.get().update(store.census, ShardLoop.nowMicros());
    }
    var _ = store.census.survey(ShardLoop.nowMicros());
    return false;
  }

  private void onReport(Census.Report report) {
    if (use.isUsed(report) || report.bytes() > 0) {
      demand.require(); // also when no node with their types is up
    }
    if (report.lostAtStop() > 0 && report.lost() > lost) {
      LOG.warn(
          "{}: {}, so calls to workers fail: {}",
          loop.self().name(),
          MemoryStatus.missing(report.lostAtStop()),
          MemoryStatus.REMEDY);
    } else if (use.isUsed(report) && report.lost() > lost) {
      LOG.warn(
          "{}: {} of {} partitions of the memory store have no copy on the nodes that it reaches",
          loop.self().name(),
          report.lost(),
          MemoryPartitions.COUNT);
      restore(_ -> true);
    }
    if (report.kept() != kept && report.kept() > 0) {
      var _ = lanes.ask(from -> from.kept(WAKES_MAX)).thenAccept(all -> all.forEach(onKept));
    }
    lost = report.lost();
    kept = report.kept();
  }
}
