package io.roster.node.fleet.internal;

import com.google.common.annotations.VisibleForTesting;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.membership.MemberEvent;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.MoveMessage;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fleet of one node. Passes API calls, frames and cluster events to the part "workers", whose
 * thread owns the fleet's state.
 */
public final class FleetNode implements NodeFleet {
  private static final Logger LOG = LoggerFactory.getLogger(FleetNode.class);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
  private static final int QUEUE_MAX = 1_000_000;

  private final FleetContext fleet;
  private final GlobalNames names;
  private final Duration startTimeout;
  private final Pid supervisor;
  private final DesiredSync sync;
  private final PendingStarts starts;
  private final Reconciliation reconciliation;
  private final LocalWorkers workers;
  private final WaitingSenders senders;
  private final DeclaredWorkers declared;
  private final AsyncCalls calls;
  private final Drain drain;
  private final Optional<DesiredFile> file;
  private final AtomicLong framesRefused = new AtomicLong();
  private volatile boolean isClosed;

  private FleetNode(FleetPorts ports, FleetOptions options) {
    fleet = new FleetContext(this, ports, options, this::tick);
    names = ports.names();
    startTimeout = options.startTimeout();
    supervisor = Part.supervisor(fleet.system);
    sync = new DesiredSync(fleet);
    starts = new PendingStarts(fleet.self);
    reconciliation = new Reconciliation(fleet, sync, starts);
    workers = reconciliation.workers;
    senders = new WaitingSenders(fleet, reconciliation);
    declared = new DeclaredWorkers(fleet);
    calls = new AsyncCalls(fleet);
    workers.onFailed(senders::onFailed);
    drain = new Drain(fleet, workers);
    file = options.dataDirectory().map(folder -> new DesiredFile(folder, fleet));
  }

  public static FleetNode start(FleetPorts ports, FleetOptions options) {
    var node = new FleetNode(ports, options);
    var fleet = node.fleet;
    node.file.ifPresent(DesiredFile::load);
    fleet.part.onRestart(node.reconciliation::requestAll);
    ports.transport().onFrames(Feature.FLEET, node::onFrame);
    ports.transport().onLinks(node.new LinkEvents());
    ports.membership().subscribe(event -> fleet.execute(() -> node.onMember(event)));
    ports.records().onRepair(affected -> fleet.execute(() -> node.workers.onRepair(affected)));
    ports.records().onJoin(name -> node.workers.send(name, new WorkerInput.Repaired()));
    var _ = ports.names().watchAll(node::onName);
    fleet.execute(node::tick);
    return node;
  }

  /** Returns whether the fleet is idle. */
  private boolean tick() {
    sync.tick();
    fleet.handlers.tick(fleet.now());
    file.ifPresent(saved -> saved.saveIfChanged(fleet.now()));
    reconciliation.tick();
    drain.tick();
    return reconciliation.isIdle() && !drain.isRunning();
  }

  @Override
  public void register(WorkerType<?, ?, ?> type) {
    fleet.register(type);
    fleet.execute(
        () -> {
          fleet.view.updateTypes(fleet.system.node(), types(), fleet.now());
          fleet.broadcast(sync.digest());
          reconciliation.reconcileAll();
        });
  }

  @Override
  public Set<String> types() {
    return fleet.runnableTypes();
  }

  @Override
  public Optional<WorkerType<?, ?, ?>> type(String alias) {
    return Optional.ofNullable(fleet.types.get(alias));
  }

  @Override
  public WorkerStart start(ProcessName name, String workerType, Object args) {
    var noReply = new WorkerStart.Pending("interrupted, or the fleet of this node did not reply");
    return Waits.await(startAsync(name, workerType, args), startTimeout.multipliedBy(2), noReply);
  }

  @Override
  public CompletableFuture<WorkerStart> startAsync(
      ProcessName name, String workerType, Object args) {
    var result = new CompletableFuture<WorkerStart>();
    var type = fleet.types.get(workerType);
    if (type == null) {
      result.complete(new WorkerStart.UnknownType(workerType, Set.copyOf(fleet.types.keySet())));
      return result;
    }
    try {
      ByteString encoded = fleet.encodeArgs(type, args);
      fleet.execute(() -> declare(name, type, encoded, result));
    } catch (Exception e) {
      result.complete(new WorkerStart.BadArguments(String.valueOf(e)));
    }
    return result;
  }

  private void declare(
      ProcessName name,
      WorkerType<?, ?, ?> type,
      ByteString args,
      CompletableFuture<WorkerStart> result) {
    Optional<DesiredWorker> known = fleet.table.find(name);
    if (known.isPresent() && known.get().isDesired()) {
      result.complete(new WorkerStart.AlreadyDesired(known.get().workerType(), processOf(name)));
      return;
    }
    starts.add(name, known.flatMap(_ -> names.whereis(name)), result);
    sync.publish(fleet.table.nextGeneration(name, fleet.self, type.alias(), args));
    reconciliation.request(name);
    fleet.after(
        startTimeout,
        () -> {
          if (!result.isDone()) {
            starts.timeOut(name, result, pendingReason(name, type));
          }
        });
  }

  /** Empty if the worker is not running, even if another process owns its name. */
  private Optional<Pid> processOf(ProcessName name) {
    return workerClaim(name).filter(claim -> !isStateLost(claim)).map(Claim::owner);
  }

  private Optional<Claim> workerClaim(ProcessName name) {
    return names.claim(name).filter(Claim::isFenced);
  }

  private static boolean isStateLost(Claim claim) {
    return Epoch.isLowest(claim.metadata().getOrDefault(Claim.FENCE, ""));
  }

  private String pendingReason(ProcessName name, WorkerType<?, ?, ?> type) {
    Optional<Claim> other = names.claim(name).filter(claim -> !claim.isFenced());
    if (other.isPresent()) {
      return "the name belongs to process %s, which is not a worker".formatted(other.get().owner());
    }
    if (fleet.view.place(type.alias(), name).isPresent()) {
      return "not started within " + startTimeout;
    }
    String role = type.role().map(required -> " and role " + required).orElse("");
    return "expected a node with %s%s, got: %s".formatted(type, role, fleet.view.describeRoles());
  }

  @Override
  public boolean stop(ProcessName name) {
    boolean wasDesired = isDesired(name);
    declared.enqueueStop(() -> markStopped(name));
    return wasDesired;
  }

  private void markStopped(ProcessName name) {
    fleet.table.find(name).ifPresent(desired -> sync.publish(desired.with(Status.STOPPED)));
    reconciliation.request(name);
    boolean isPerId = fleet.table.find(name).filter(fleet::isPerId).isPresent();
    if (workerClaim(name).isEmpty() && (!isPerId || isPlacedHere(name))) {
      workers.cleanUpStopped(name);
    }
  }

  private boolean isPlacedHere(ProcessName name) {
    return placeOf(name).equals(Optional.of(fleet.self));
  }

  @Override
  public boolean isDesired(ProcessName name) {
    return fleet.table.find(name).filter(DesiredWorker::isDesired).isPresent();
  }

  @Override
  public boolean isWorker(ProcessName name) {
    return isDesired(name);
  }

  @Override
  public List<WorkerView> activeWorkers() {
    return workers();
  }

  @Override
  public KeptStates keptStates() {
    return new StoredKeptStates(
        fleet.ports.records(),
        fleet.ports.messages(),
        this::workers,
        List.copyOf(fleet.types.values()));
  }

  @Override
  public CompletableFuture<String> refusal() {
    return fleet.refusal.copy();
  }

  @VisibleForTesting
  boolean hasNew() {
    return fleet.table.all().stream().anyMatch(DesiredWorker::isNew);
  }

  @Override
  public <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id) {
    ProcessName name = fleet.nameOf(type, id);
    return type.isPerId()
        ? ref(name)
        : new NodeWorkerRef<>(
            fleet.system,
            calls,
            name,
            (_, gone, timeout) -> locateDeclared(name, type.alias(), gone, timeout));
  }

  @Override
  public <M> WorkerRef<M> ref(ProcessName name) {
    return new NodeWorkerRef<>(fleet.system, calls, name, this::locate);
  }

  @Override
  public CompletableFuture<CallResult<Pid>> locateDeclared(
      ProcessName name, String workerType, Optional<Pid> gone, Duration timeout) {
    return declared.locate(name, workerType, gone, timeout);
  }

  @Override
  public CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    return senders.locate(name, gone, timeout);
  }

  @Override
  public List<WorkerView> workers() {
    return fleet.table.desired().stream().map(this::view).toList();
  }

  private WorkerView view(DesiredWorker desired) {
    ProcessName name = desired.name();
    boolean isLost = workerClaim(name).filter(FleetNode::isStateLost).isPresent();
    Optional<Pid> pid = processOf(name);
    boolean isIdle = pid.isEmpty() && !isLost && fleet.startsOnDemand(desired);
    return new WorkerView(
        name, desired.workerType(), desired.generation(), pid, placeOf(name), isLost, isIdle);
  }

  @Override
  public Optional<NodeName> placeOf(ProcessName name) {
    return fleet.table.find(name).flatMap(desired -> fleet.view.place(desired.workerType(), name));
  }

  @Override
  public List<MoveView> moves() {
    return query(workers.moves::views, List.of());
  }

  @Override
  public FleetStats stats() {
    var empty = new FleetStats(0, 0, 0, 0, 0, 0, Duration.ZERO, 0);
    return query(() -> workers.stats(framesRefused.get()), empty);
  }

  private <T> T query(Supplier<T> query, T ifClosed) {
    return isClosed || !fleet.system.isAlive(supervisor)
        ? ifClosed
        : Waits.await(
            CompletableFuture.supplyAsync(query, fleet::execute), QUERY_TIMEOUT, ifClosed);
  }

  @Override
  public CompletableFuture<DrainReport> drain() {
    return drain.start();
  }

  @Override
  public CompletableFuture<DrainReport> drainToLeave() {
    return drain.startFinal();
  }

  @Override
  public boolean undrain() {
    return drain.cancel();
  }

  @Override
  public void endDrain() {
    fleet.execute(drain::timeOut);
  }

  @Override
  public DrainReport drainProgress() {
    return drain.progress();
  }

  @Override
  public void close() {
    calls.close();
    for (LocalWorker worker : query(workers::all, workers.all())) {
      fleet.system.exit(worker.process.pid(), new ExitReason.NodeLeaving(fleet.self));
    }
    isClosed = true;
    fleet.part.close();
    file.ifPresent(DesiredFile::close);
  }

  private void onFrame(NodeId from, Frame frame) {
    try {
      switch (FleetWire.decode(frame.payload())) {
        case MoveMessage.Offer offer -> fleet.execute(() -> workers.onOffer(from, offer));
        case MoveMessage.Backlog part when workers.find(part.name()).isEmpty() ->
            fleet.send(from.name(), part.refused(MoveMessage.Backlog.NO_PROCESS));
        case MoveMessage move -> workers.send(move.name(), new WorkerInput.FromPeer(from, move));
        case FleetMessage.Digest digest -> enqueue(() -> sync.onDigest(from, digest));
        case FleetMessage.Pull(var buckets) -> enqueue(() -> sync.onPull(from.name(), buckets));
        case FleetMessage.Query query -> enqueue(() -> declared.onQuery(from, query));
        case FleetMessage.Answer(long id, var entry) -> {
          enqueue(() -> entry.ifPresent(this::onUpdate));
          enqueue(() -> declared.onAnswer(from, id));
        }
        case FleetMessage.Update(var entries) -> enqueue(() -> entries.forEach(this::onUpdate));
        case FleetMessage.Wake(var called) -> enqueue(() -> senders.onWake(from.name(), called));
        case FleetMessage.Failed failed -> enqueue(() -> senders.onFailed(failed));
        case FleetMessage.Store _ -> fleet.onOtherStore(from, "memory", "a database");
        case FleetMessage.Probe probe -> fleet.probes.deliver(probe);
        case FleetMessage.CallFailed failed -> fleet.probes.deliver(failed);
        case FleetMessage.NotStarted(var name, var failure) ->
            enqueue(() -> starts.onNotStarted(name, failure));
      }
    } catch (WireException e) {
      framesRefused.incrementAndGet();
      LOG.warn("fleet: dropped an invalid frame from {}: {}", from, e.getMessage());
    }
  }

  /** Drops the task if the queue is full. The next digest repairs the table. */
  private void enqueue(Runnable task) {
    if (fleet.part.queued() < QUEUE_MAX) {
      fleet.execute(task);
    }
  }

  private void onUpdate(DesiredWorker update) {
    Optional<DesiredWorker> ours = fleet.table.find(update.name());
    if (fleet.table.join(update, System.currentTimeMillis())) {
      // A local caller may have requested a start before this node knew of an earlier stop.
      ours.filter(our -> our.writer().equals(fleet.self) && starts.contains(our.name()))
          .flatMap(our -> our.above(update))
          .ifPresent(sync::publish);
      // An idle worker has no process that could delete its state.
      if (!update.isDesired()
          && ours.filter(DesiredWorker::isDesired).filter(fleet::isPerId).isPresent()
          && workerClaim(update.name()).isEmpty()
          && isPlacedHere(update.name())) {
        workers.cleanUpStopped(update.name());
      }
      senders.check(update.name());
      reconciliation.request(update.name());
    }
  }

  private void onMember(MemberEvent event) {
    fleet.view.updateMember(event.member(), fleet.now());
    if (event instanceof MemberEvent.Down) {
      workers.moves.onNodeDown(event.member().id());
      // Its names may have been released while the ring still placed their workers there.
      reconciliation.requestAll();
    }
    reconciliation.tick();
    drain.tick();
  }

  /** Runs on the thread of the names. */
  private void onName(NameEvent event) {
    Optional<Pid> owner =
        switch (event) {
          case NameEvent.Registered(var _, Pid now) -> Optional.of(now);
          case NameEvent.Moved(var _, var _, Pid now) -> Optional.of(now);
          case NameEvent.Unregistered _ -> Optional.empty();
        };
    if (fleet.table.find(event.name()).isPresent()) {
      workers.restarts.onName(event);
      owner.ifPresent(_ -> fleet.failures.onRunning(event.name()));
      workers
          .find(event.name())
          .filter(worker -> !owner.equals(Optional.of(worker.process.pid())))
          .ifPresent(worker -> worker.send(new WorkerInput.NameLost()));
      fleet.execute(
          () -> {
            senders.check(event.name());
            reconciliation.request(event.name());
          });
    }
    if (event instanceof NameEvent.Unregistered(var name, Pid last) && !fleet.isUp(last.node())) {
      fleet.execute(() -> workers.cleanUpStopped(name));
    }
  }

  private final class LinkEvents implements Transport.LinkListener {
    @Override
    public void onUp(NodeId peer) {
      // The peer needs this node's types before it can place workers here.
      fleet.execute(() -> fleet.send(peer.name(), sync.digest()));
      workers.checkBranchesLater();
    }

    @Override
    public void onDown(NodeId peer) {} // only gossip decides that a node is down
  }
}
