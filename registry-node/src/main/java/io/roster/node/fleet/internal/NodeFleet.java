package io.roster.node.fleet.internal;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallResult;
import io.roster.net.internal.entry.WorkerRoute;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.codec.TypeWarnings;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.cluster.ShardDrain;
import io.roster.node.fleet.internal.host.job.JobCounts;
import io.roster.node.fleet.internal.host.job.Jobs;
import io.roster.node.fleet.internal.host.limit.Freeze;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.fleet.internal.host.storage.DatabaseHost;
import io.roster.node.fleet.internal.host.storage.MemoryHost;
import io.roster.node.fleet.internal.host.storage.MemoryStatus;
import io.roster.node.fleet.internal.host.storage.OutageWatch;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.host.storage.StoreStatus;
import io.roster.node.fleet.internal.query.DeadLetterSweep;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.query.StoreAudit;
import io.roster.node.fleet.internal.query.StoredWorkers;
import io.roster.node.fleet.internal.query.WorkerInspector;
import io.roster.node.fleet.internal.query.WorkerSearch;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.groups.Topics;
import io.roster.worker.JobType;
import io.roster.worker.TopicSubscription;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Implements the workers' API on one node, for programs, clients and the admin port. It has no
 * state: each method passes its request to the part that does the work. {@link FleetAssembly}
 * creates those parts. The methods that {@link Fleet} lacks do not wait for a database, unless they
 * say so. Thread-safe.
 */
public final class NodeFleet implements Fleet {

  /** The requests that concern the running engine as a whole. */
  interface Engine {
    void register(WorkerType<?, ?, ?> type);

    void whileOutside(Consumer<Set<NodeId>> listener);

    List<MoveView> moves();

    FleetStats stats();

    CompletableFuture<String> refusal();

    void close();
  }

  private final Engine engine;
  private final Topics topics;
  private final WorkerTypes types;
  private final WorkerRefs refs;
  private final WorkerStarts starts;
  private final StoredWorkers stored;
  private final WorkerSearch search;
  private final KeptStates kept;
  private final WorkerInspector inspector;
  private final ExportAccess exports;
  private final StoreAudit audit;
  private final Jobs jobs;
  private final StoreHost store;
  private final OutageWatch outage;
  private final Freeze freeze;
  private final WorkingSide side;
  private final StandIn standIn;
  private final ShardDrain drain;
  private final WorkerFailures failures;

  NodeFleet(
      Engine engine,
      Topics topics,
      WorkerTypes types,
      WorkerRefs refs,
      WorkerStarts starts,
      StoredWorkers stored,
      WorkerSearch search,
      KeptStates kept,
      WorkerInspector inspector,
      ExportAccess exports,
      StoreAudit audit,
      Jobs jobs,
      StoreHost store,
      OutageWatch outage,
      Freeze freeze,
      WorkingSide side,
      StandIn standIn,
      ShardDrain drain,
      WorkerFailures failures) {
    this.engine = engine;
    this.topics = topics;
    this.types = types;
    this.refs = refs;
    this.starts = starts;
    this.stored = stored;
    this.search = search;
    this.kept = kept;
    this.inspector = inspector;
    this.exports = exports;
    this.audit = audit;
    this.jobs = jobs;
    this.store = store;
    this.outage = outage;
    this.freeze = freeze;
    this.side = side;
    this.standIn = standIn;
    this.drain = drain;
    this.failures = failures;
  }

  public static NodeFleet start(FleetPorts ports, ShardSetup setup, FleetOptions options) {
    return new FleetAssembly(ports, setup, options).start();
  }

  /** Whether the database lists nodes that this one may yet meet, or has not been read. */
  public boolean isLooking() {
    return side.hasStrangers();
  }

  /** Whether this node runs workers. */
  public Standing standing() {
    return side.standing();
  }

  /** {@code listener} gets the working side often, while this node is cut off from it. */
  public void whileOutside(Consumer<Set<NodeId>> listener) {
    engine.whileOutside(listener);
  }

  @Override
  public void register(WorkerType<?, ?, ?> type) {
    engine.register(type);
  }

  /** Lets this node start and run jobs of a type. */
  public void register(JobType<?, ?> type) {
    register(jobs.add(type));
  }

  /** The jobs of this node, for each job type that it has registered. */
  public List<JobCounts> jobCounts() {
    return jobs.counts();
  }

  /** Empty unless this node runs workers and the store answers soon. Blocks. */
  public Optional<StoreAudit.Report> auditStore() {
    return standing() == Standing.WORKING && !standIn.isActive() && store.isUp()
        ? audit.read()
        : Optional.empty();
  }

  @Override
  public Set<String> types() {
    return types.runnable();
  }

  @Override
  public Optional<WorkerType<?, ?, ?>> type(String alias) {
    return Optional.ofNullable(types.get(alias));
  }

  // References

  @Override
  public <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id) {
    return refs.worker(type, id);
  }

  /** A reference to any owner of a global name. It waits if the name is a worker's. */
  public <M> WorkerRef<M> ref(ProcessName name) {
    return refs.ref(name);
  }

  /** Empty unless {@link #ref} leads to a worker whose type this node has. */
  public Optional<WorkerType<?, ?, ?>> typeOf(ProcessName name) {
    return refs.typeOf(name);
  }

  /** See {@code NameResolver.route}. */
  public Optional<WorkerRoute> route(ProcessName name, String workerType) {
    return refs.route(name, workerType);
  }

  @Override
  public CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    return refs.locate(name, gone, timeout);
  }

  /** Like {@link #locate}, but fails unless the name is declared with this type. */
  public CompletableFuture<CallResult<Pid>> locateDeclared(
      ProcessName name, String workerType, Optional<Pid> gone, Duration timeout) {
    return refs.locateDeclared(name, workerType, gone, timeout);
  }

  @Override
  public <T> TopicSubscription subscribe(
      String topic, Class<T> type, Consumer<? super T> callback) {
    return topics.subscribe(topic, type, callback);
  }

  // Starts and stops

  @Override
  public WorkerStart start(ProcessName name, String workerType, Object args) {
    return starts.start(name, workerType, args);
  }

  @Override
  public CompletableFuture<WorkerStart> startAsync(
      ProcessName name, String workerType, Object args) {
    return starts.startAsync(name, workerType, args);
  }

  @Override
  public boolean stop(ProcessName name) {
    freeze.requireOff("stop worker " + name);
    Optional<String> obstacle = side.cutOff().or(outage::certainReason);
    if (obstacle.isPresent()) {
      throw new IllegalStateException("cannot stop worker " + name + ": " + obstacle.get());
    }
    boolean wasDesired = isDesired(name);
    starts.delete(name, ShardEnvelope.Kind.STOP);
    return wasDesired;
  }

  /** For exports and imports. Empty while nodes of an earlier version may run the workers. */
  public Optional<ExportAccess> exportAccess() {
    return Optional.of(exports).filter(_ -> !standIn.isActive());
  }

  /** Whether an export has frozen the cluster. */
  public boolean isFrozen() {
    return exportAccess().filter(ExportAccess::isFrozen).isPresent();
  }

  // What there is

  @Override
  public boolean isDesired(ProcessName name) {
    return stored.isDesired(name);
  }

  @Override
  public boolean exists(WorkerType<?, ?, ?> type, String id) {
    return exists(type.alias(), types.nameOf(type, id));
  }

  /** Like the other searches that take the alias of a type, it blocks. */
  public boolean exists(String type, ProcessName name) {
    return search.exists(type, name);
  }

  @Override
  public List<String> ids(WorkerType<?, ?, ?> type, String prefix, String after, int limit) {
    return ids(aliasWithIds(type), prefix, after, limit);
  }

  public List<String> ids(String type, String prefix, String after, int limit) {
    return search.ids(type, prefix, after, limit);
  }

  @Override
  public List<String> idsTagged(WorkerType<?, ?, ?> type, String tag, String after, int limit) {
    return idsTagged(aliasWithIds(type), tag, after, limit);
  }

  public List<String> idsTagged(String type, String tag, String after, int limit) {
    return search.idsTagged(type, tag, after, limit);
  }

  private static String aliasWithIds(WorkerType<?, ?, ?> type) {
    checkArgument(type.isPerId(), "expected a type from WorkerType.perId, got: %s", type);
    return type.alias();
  }

  /** Like {@link #isDesired}, but any id counts. */
  public boolean isWorker(ProcessName name) {
    return refs.isWorker(name);
  }

  @Override
  public List<WorkerView> workers() {
    return stored.all();
  }

  @Override
  public List<WorkerView> workers(String after, int limit) {
    return stored.page(after, limit);
  }

  /** Like {@link #workers()}, but it leaves out idle ids, and is not sorted. */
  public List<WorkerView> activeWorkers() {
    return stored.active(_ -> true);
  }

  /** Like {@link #activeWorkers()}, but only those ids that are wanted. */
  public List<WorkerView> activeWorkers(Predicate<ProcessName> isWantedId) {
    return stored.active(isWantedId);
  }

  @Override
  public Optional<NodeName> placeOf(ProcessName name) {
    return stored.placeOf(name);
  }

  @Override
  public long retryDeadLetters(WorkerType<?, ?, ?> type) {
    return sweep(type, true);
  }

  @Override
  public long discardDeadLetters(WorkerType<?, ?, ?> type) {
    return sweep(type, false);
  }

  private long sweep(WorkerType<?, ?, ?> type, boolean isRetry) {
    freeze.requireOff("change the dead letters of " + type);
    return new DeadLetterSweep(inspector, type.alias(), isRetry).all();
  }

  public KeptStates keptStates() {
    return kept;
  }

  public WorkerInspector inspector() {
    return inspector;
  }

  public WorkerFailures failures() {
    return failures;
  }

  public TypeWarnings warnings() {
    return types.codec().warnings();
  }

  public Optional<Database> database() {
    return store.store() instanceof Database it ? Optional.of(it) : Optional.empty();
  }

  /** Empty without a database. */
  public Optional<StoreStatus> storeStatus() {
    return store instanceof DatabaseHost database
        ? Optional.of(database.status())
        : Optional.empty();
  }

  /** Like {@link #storeStatus}, but waits up to three seconds for current counts and warnings. */
  public Optional<StoreStatus> readStoreStatus() {
    if (store instanceof DatabaseHost database) {
      database.refresh();
    }
    return storeStatus();
  }

  /** Empty with a database, and until the store has answered. At most two seconds old. */
  public Optional<MemoryStatus> memoryStatus() {
    return store instanceof MemoryHost memory ? memory.status() : Optional.empty();
  }

  /**
   * Lets the ids whose states are lost start empty, and clears {@link MemoryStatus#lostAtStop}.
   * Blocks, and throws {@link IllegalStateException} if the store does not answer.
   */
  public void acceptLoss() {
    if (store instanceof MemoryHost memory) {
      memory.acceptLoss();
    }
  }

  @Override
  public List<MoveView> moves() {
    return engine.moves();
  }

  @Override
  public FleetStats stats() {
    return engine.stats();
  }

  public StandIn standIn() {
    return standIn;
  }

  /** Completes if this node must stop, because its cluster has another store. */
  public CompletableFuture<String> refusal() {
    return engine.refusal();
  }

  // Leaving

  @Override
  public CompletableFuture<DrainReport> drain() {
    return drain.start(false);
  }

  @Override
  public CompletableFuture<DrainReport> drainToLeave() {
    return drain.start(true);
  }

  @Override
  public boolean undrain() {
    return drain.cancel();
  }

  @Override
  public void endDrain() {
    drain.timeOut();
  }

  @Override
  public DrainReport drainProgress() {
    return drain.progress();
  }

  @Override
  public void close() {
    engine.close();
  }
}
