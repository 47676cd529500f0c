package io.roster.node.fleet.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.Waits;
import io.roster.net.internal.call.CallerFuture;
import io.roster.net.internal.call.OnceCalls;
import io.roster.net.internal.entry.WorkerRoute;
import io.roster.node.common.internal.Words;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.codec.TypeWarnings;
import io.roster.node.fleet.internal.host.job.JobCounts;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.routing.RoutedRef;
import io.roster.node.fleet.internal.host.storage.DatabaseHost;
import io.roster.node.fleet.internal.host.storage.MemoryHost;
import io.roster.node.fleet.internal.host.storage.MemoryStatus;
import io.roster.node.fleet.internal.host.storage.StoreStatus;
import io.roster.node.fleet.internal.query.DeadLetterSweep;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.query.StoreAudit;
import io.roster.node.fleet.internal.query.StoreReader;
import io.roster.node.fleet.internal.query.StoredKeptStates;
import io.roster.node.fleet.internal.query.StoredWorkers;
import io.roster.node.fleet.internal.query.WorkerInspector;
import io.roster.node.fleet.internal.query.WorkerSearch;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.standin.FleetRequest;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.names.GlobalNames;
import io.roster.node.toolbox.Toolbox;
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
import java.util.function.Supplier;

/** The fleet of one node. */
public final class ShardFleet implements NodeFleet {

  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

  private final ProcessSystem system;
  private final GlobalNames names;
  private final OnceCalls once;
  private final FleetAssembly parts;
  private final StoredWorkers stored;
  private final KeptStates kept;
  private final ExportAccess exports;
  private final WorkerSearch search;
  private final WorkerInspector inspector;
  private final Duration startTimeout;
  private final Pid supervisor;
  private volatile boolean isClosed;

  private ShardFleet(FleetPorts ports, ShardSetup setup, FleetOptions options) {
    system = ports.processes();
    names = ports.names();
    once = new OnceCalls(system, ports.messages().types(), ports.clock(), false);
    parts = new FleetAssembly(this, ports, setup, options);
    var reader = new StoreReader(system.node().name(), parts.store, parts.outage, parts.standIn);
    stored =
        new StoredWorkers(reader, parts.node, parts.addresses, parts.names.table, parts.standIn);
    kept = new StoredKeptStates(reader, parts.types, parts.freeze, parts.standIn);
    search = new WorkerSearch(reader, parts.node.directory);
    inspector =
        new WorkerInspector(reader, parts.lanes, parts.node, parts.types, parts.mailTransport);
    exports =
        new ExportAccess(
            parts.store,
            parts.node,
            parts.loop,
            parts.freeze,
            parts.holds,
            parts.types,
            ports.membership(),
            name -> delete(name, ShardEnvelope.Kind.PURGE));
    startTimeout = options.startTimeout();
    supervisor = Part.supervisor(system);
  }

  public static ShardFleet start(FleetPorts ports, ShardSetup setup, FleetOptions options) {
    var fleet = new ShardFleet(ports, setup, options);
    fleet.parts.start();
    return fleet;
  }

  /** Whether the database lists nodes that this one may yet meet, or has not been read. */
  public boolean isLooking() {
    return parts.node.side.hasStrangers();
  }

  @Override
  public Standing standing() {
    return parts.node.side.standing();
  }

  /** {@code listener} gets the working side often, while this node is cut off from it. */
  public void whileOutside(Consumer<Set<NodeId>> listener) {
    parts.standing.whileOutside(listener);
  }

  @Override
  public void register(WorkerType<?, ?, ?> type) {
    parts.types.register(type);
    parts.topics.onRegistered(type);
    parts.loop.execute(() -> parts.node.setTypes(types()));
  }

  @Override
  public void register(JobType<?, ?> type) {
    register(parts.jobs.add(type));
  }

  @Override
  public List<JobCounts> jobCounts() {
    return parts.jobs.counts();
  }

  @Override
  public Optional<StoreAudit.Report> auditStore() {
    return standing() == Standing.WORKING && !parts.standIn.isActive() && parts.store.isUp()
        ? parts.audit.read()
        : Optional.empty();
  }

  @Override
  public Set<String> types() {
    return parts.types.runnable();
  }

  @Override
  public Optional<WorkerType<?, ?, ?>> type(String alias) {
    return Optional.ofNullable(parts.types.get(alias));
  }

  // References

  @Override
  public <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id) {
    return type.traits().isExactlyOnce() ? once.wrap(plainRef(type, id)) : plainRef(type, id);
  }

  private <M> WorkerRef<M> plainRef(WorkerType<?, ?, ?> type, String id) {
    ProcessName name = parts.types.nameOf(type, id);
    return type.isPerId()
        ? routed(parts.addresses.shardOf(type.alias(), name), name, "")
        : routed(ShardId.declared(name), name, type.alias());
  }

  private <M> RoutedRef<M> routed(ShardId shard, ProcessName name, String type) {
    return new RoutedRef<>(
        new Envelopes.Address(shard, name, type), parts.calls, parts.casts, parts.locator);
  }

  /** Empty if the name is not a worker's, or another process has it. */
  private <M> Optional<RoutedRef<M>> routed(ProcessName name) {
    return parts
        .addresses
        .shardOf(name)
        .filter(_ -> parts.addresses.otherOwner(name).isEmpty())
        .map(shard -> routed(shard, name, ""));
  }

  @Override
  public <M> WorkerRef<M> ref(ProcessName name) {
    Optional<RoutedRef<M>> worker = routed(name);
    return worker.isPresent()
        ? worker.get()
        : new OwnerRef<>(name.value(), names.ref(name.value()));
  }

  @Override
  public Optional<WorkerType<?, ?, ?>> typeOf(ProcessName name) {
    return routed(name)
        .map(worker -> worker.to().shard())
        .flatMap(
            shard ->
                shard.isDeclared()
                    ? parts.node.directory.find(shard).flatMap(header -> type(header.type()))
                    : type(shard.name()));
  }

  @Override
  public Optional<WorkerRoute> route(ProcessName name, String workerType) {
    return workerType.isEmpty()
        ? routed(name).map(WorkerRoute.class::cast)
        : Optional.of(routed(ShardId.declared(name), name, workerType));
  }

  @Override
  public CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    Optional<RoutedRef<Object>> worker = routed(name);
    if (worker.isPresent()) {
      return outsideLocks(worker.get().locate(gone, timeout));
    }
    Optional<Pid> owner = names.whereis(name);
    return CompletableFuture.completedFuture(
        owner.isEmpty() || owner.equals(gone)
            ? CallResult.failed(new CallFailure.NoSuchName(name))
            : new CallResult.Replied<>(owner.get()));
  }

  @Override
  public CompletableFuture<CallResult<Pid>> locateDeclared(
      ProcessName name, String workerType, Optional<Pid> gone, Duration timeout) {
    return outsideLocks(routed(ShardId.declared(name), name, workerType).locate(gone, timeout));
  }

  /** A wake is answered under the lock of its shard, where no code of a program may run. */
  private static <T> CompletableFuture<T> outsideLocks(CompletableFuture<T> woken) {
    if (woken.isDone()) {
      return woken;
    }
    var result = new CallerFuture<T>();
    var _ = woken.thenAccept(value -> result.complete(() -> value));
    return result.cancelling(() -> woken.cancel(false));
  }

  @Override
  public <T> TopicSubscription subscribe(
      String topic, Class<T> type, Consumer<? super T> callback) {
    return Toolbox.of(system).topics().subscribe(topic, type, callback);
  }

  // Starts and stops

  @Override
  public WorkerStart start(ProcessName name, String workerType, Object args) {
    var noReply = new WorkerStart.Pending("interrupted, or this node did not reply");
    CompletableFuture<WorkerStart> result = startAsync(name, workerType, args);
    result.complete(Waits.await(result, startTimeout.multipliedBy(2), noReply));
    return result.join();
  }

  @Override
  public CompletableFuture<WorkerStart> startAsync(
      ProcessName name, String workerType, Object args) {
    var result = new CompletableFuture<WorkerStart>();
    var type = parts.types.get(workerType);
    if (type == null) {
      result.complete(new WorkerStart.UnknownType(workerType, Set.copyOf(parts.types.aliases())));
      return result;
    }
    try {
      ByteString encoded = parts.types.encodeArgs(type, args);
      ProcessRuntime.of(system).onEffect();
      if (type.idOf(name).isPresent()) {
        startId(type, name, result);
      } else {
        parts.starts.submit(new FleetRequest.Start(name, workerType, encoded, result));
      }
    } catch (CodecException | RuntimeException e) {
      result.complete(new WorkerStart.BadArguments(String.valueOf(e)));
    }
    return result;
  }

  private void startId(
      WorkerType<?, ?, ?> type, ProcessName name, CompletableFuture<WorkerStart> result) {
    var worker = routed(parts.addresses.shardOf(type.alias(), name), name, "");
    var _ =
        parts
            .standIn
            .listing()
            .map(it -> CompletableFuture.completedFuture(it.find(name).isPresent()))
            .orElseGet(() -> parts.lanes.ask(store -> store.exists(type.alias(), name)))
            .thenCompose(
                exists ->
                    exists
                        ? CompletableFuture.completedFuture(
                            new WorkerStart.AlreadyDesired(
                                type.alias(), parts.names.table.whereis(name)))
                        : outsideLocks(worker.wake(startTimeout)).thenApply(ShardFleet::startOf))
            .exceptionally(e -> new WorkerStart.Failed(String.valueOf(e.getCause())))
            .thenAccept(result::complete);
  }

  private static WorkerStart startOf(CallResult<Pid> woken) {
    return switch (woken) {
      case CallResult.Replied<Pid>(Pid pid) -> new WorkerStart.Started(pid);
      case CallResult.Failed<Pid>(CallFailure failure) -> new WorkerStart.Failed(Words.of(failure));
    };
  }

  @Override
  public boolean stop(ProcessName name) {
    parts.freeze.requireOff("stop worker " + name);
    Optional<String> obstacle = parts.node.side.cutOff().or(parts.outage::certainReason);
    if (obstacle.isPresent()) {
      throw new IllegalStateException("cannot stop worker " + name + ": " + obstacle.get());
    }
    boolean wasDesired = isDesired(name);
    delete(name, ShardEnvelope.Kind.STOP);
    return wasDesired;
  }

  @Override
  public Optional<ExportAccess> exportAccess() {
    return Optional.of(exports).filter(_ -> !parts.standIn.isActive());
  }

  private void delete(ProcessName name, ShardEnvelope.Kind kind) {
    ShardId shard = parts.addresses.shardOf(name).orElseGet(() -> ShardId.declared(name));
    if (shard.isDeclared()) {
      ProcessRuntime.of(system).onEffect();
      parts.starts.submit(new FleetRequest.Stop(name));
    } else {
      parts.locator.stop(new Envelopes.Address(shard, name, ""), kind);
    }
  }

  // What there is

  @Override
  public boolean isDesired(ProcessName name) {
    return stored.isDesired(name);
  }

  @Override
  public boolean exists(WorkerType<?, ?, ?> type, String id) {
    return exists(type.alias(), parts.types.nameOf(type, id));
  }

  @Override
  public boolean exists(String type, ProcessName name) {
    return search.exists(type, name);
  }

  @Override
  public List<String> ids(WorkerType<?, ?, ?> type, String prefix, String after, int limit) {
    return ids(aliasWithIds(type), prefix, after, limit);
  }

  @Override
  public List<String> ids(String type, String prefix, String after, int limit) {
    return search.ids(type, prefix, after, limit);
  }

  @Override
  public List<String> idsTagged(WorkerType<?, ?, ?> type, String tag, String after, int limit) {
    return idsTagged(aliasWithIds(type), tag, after, limit);
  }

  @Override
  public List<String> idsTagged(String type, String tag, String after, int limit) {
    return search.idsTagged(type, tag, after, limit);
  }

  private static String aliasWithIds(WorkerType<?, ?, ?> type) {
    checkArgument(type.isPerId(), "expected a type from WorkerType.perId, got: %s", type);
    return type.alias();
  }

  @Override
  public boolean isWorker(ProcessName name) {
    return parts.addresses.shardOf(name).isPresent();
  }

  @Override
  public List<WorkerView> workers() {
    return stored.all();
  }

  @Override
  public List<WorkerView> workers(String after, int limit) {
    return stored.page(after, limit);
  }

  @Override
  public List<WorkerView> activeWorkers() {
    return stored.active(_ -> true);
  }

  @Override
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
    parts.freeze.requireOff("change the dead letters of " + type);
    return new DeadLetterSweep(inspector, type.alias(), isRetry).all();
  }

  @Override
  public KeptStates keptStates() {
    return kept;
  }

  @Override
  public WorkerInspector inspector() {
    return inspector;
  }

  @Override
  public WorkerFailures failures() {
    return parts.failures;
  }

  @Override
  public TypeWarnings warnings() {
    return parts.warnings;
  }

  @Override
  public Optional<Database> database() {
    return parts.store.store() instanceof Database it ? Optional.of(it) : Optional.empty();
  }

  @Override
  public Optional<StoreStatus> storeStatus() {
    return parts.store instanceof DatabaseHost database
        ? Optional.of(database.status())
        : Optional.empty();
  }

  @Override
  public Optional<StoreStatus> readStoreStatus() {
    if (parts.store instanceof DatabaseHost database) {
      database.refresh();
    }
    return storeStatus();
  }

  @Override
  public Optional<MemoryStatus> memoryStatus() {
    return parts.store instanceof MemoryHost memory ? memory.status() : Optional.empty();
  }

  @Override
  public void acceptLoss() {
    if (parts.store instanceof MemoryHost memory) {
      memory.acceptLoss();
    }
  }

  @Override
  public List<MoveView> moves() {
    return query(() -> parts.running.moves(parts.node.moves()), List.of());
  }

  @Override
  public FleetStats stats() {
    return query(
        () ->
            parts.running.stats(
                parts.node.shards().stream().mapToInt(Shard::size).sum(),
                parts.node.moves(),
                parts.frames.framesRefused()),
        new FleetStats(0, 0, 0, 0, 0, 0, Duration.ZERO, 0));
  }

  private <T> T query(Supplier<T> query, T ifClosed) {
    return isClosed || !system.isAlive(supervisor)
        ? ifClosed
        : Waits.await(
            CompletableFuture.supplyAsync(query, parts.loop.part()), QUERY_TIMEOUT, ifClosed);
  }

  @Override
  public StandIn standIn() {
    return parts.standIn;
  }

  @Override
  public CompletableFuture<String> refusal() {
    return parts.refusal.copy();
  }

  // Leaving

  @Override
  public CompletableFuture<DrainReport> drain() {
    return parts.drain.start(false);
  }

  @Override
  public CompletableFuture<DrainReport> drainToLeave() {
    return parts.drain.start(true);
  }

  @Override
  public boolean undrain() {
    return parts.drain.cancel();
  }

  @Override
  public void endDrain() {
    parts.loop.execute(parts.drain::timeOut);
  }

  @Override
  public DrainReport drainProgress() {
    return parts.drain.progress();
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    once.close();
    parts.close(system.isAlive(supervisor));
  }
}
