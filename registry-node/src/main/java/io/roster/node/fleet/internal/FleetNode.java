package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerType;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.LocalWorker.Phase;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.MoveMessage;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's part of the fleet: takes what users ask and what other nodes say to the fleet's
 * thread, on which everything but the public methods runs.
 */
public final class FleetNode implements Fleet {

  private static final Logger LOG = LoggerFactory.getLogger(FleetNode.class);
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration REST_TICK = Duration.ofSeconds(1);
  private static final Duration DIGEST = Duration.ofSeconds(2);

  /** While wishes change all the time, tables differ most by what is on its way. */
  private static final Duration DIGEST_IN_CHANGE = Duration.ofSeconds(10);

  private static final Duration QUIET = Duration.ofSeconds(1);

  private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

  private final FleetContext parts;
  private final Reconciliation reconciliation;
  private final LocalWorkers workers;
  private final Optional<DesiredFile> file;
  private final AtomicLong framesRefused = new AtomicLong();
  private volatile boolean isClosed;
  private long digestNanos;

  private FleetNode(FleetContext parts) {
    this.parts = parts;
    this.reconciliation = new Reconciliation(parts);
    this.workers = reconciliation.workers();
    this.file =
        parts.options().dataDirectory().map(folder -> new DesiredFile(folder, parts.selfName()));
    file.ifPresent(
        kept -> kept.read().forEach(wish -> parts.table().join(wish, FleetContext.wallMillis())));
  }

  public static Fleet start(FleetPorts ports, FleetOptions options) {
    var parts = FleetContext.of(ports, options);
    var node = new FleetNode(parts);
    ports.transport().onFrames(Feature.FLEET, node::frame);
    ports.transport().onLinks(node.new LinkNews());
    ports.membership().subscribe(event -> parts.post(() -> node.member(event)));
    ports.records().onRepair(affected -> parts.post(() -> node.workers.repaired(affected)));
    ports.records().onJoin(node.workers::joined);
    var _ = ports.names().watchAll(node::named);
    parts.loop().repeat(node::tick);
    return node;
  }

  // What users ask

  @Override
  public void register(WorkerType<?, ?, ?> type) {
    parts.ports().messages().requireEncodable(type);
    WorkerType<?, ?, ?> known = parts.types().putIfAbsent(type.alias(), type);
    if (known != null && !known.equals(type)) {
      throw new IllegalArgumentException(
          "worker type " + type.alias() + ": already registered on this node");
    }
    parts.post(
        () -> {
          parts.view().types(parts.selfName(), types(), parts.now());
          parts.links().sendToAll(digest());
          reconciliation.reviewAll();
        });
  }

  @Override
  public Set<String> types() {
    return parts.typeAliases();
  }

  @Override
  public WorkerStart start(ProcessName name, String workerType, Object args) {
    CompletableFuture<WorkerStart> outcome = startAsync(name, workerType, args);
    try {
      return outcome.get(parts.options().pace().startTimeout().toNanos() * 2, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new WorkerStart.Pending("the caller was interrupted");
    } catch (TimeoutException e) {
      return new WorkerStart.Pending("no answer from the fleet of this node");
    } catch (ExecutionException e) {
      throw new IllegalStateException("invariant: starts are answered, never failed", e);
    }
  }

  @Override
  public CompletableFuture<WorkerStart> startAsync(
      ProcessName name, String workerType, Object args) {
    WorkerType<?, ?, ?> type = parts.types().get(workerType);
    if (type == null) {
      return CompletableFuture.completedFuture(
          new WorkerStart.UnknownType(workerType, Set.copyOf(parts.types().keySet())));
    }
    ByteString encoded;
    try {
      encoded = parts.ports().messages().encodeValue(type.args(), args);
    } catch (Exception e) {
      return CompletableFuture.completedFuture(new WorkerStart.BadArguments(String.valueOf(e)));
    }
    var outcome = new CompletableFuture<WorkerStart>();
    parts.post(() -> want(name, workerType, encoded, outcome));
    return outcome;
  }

  private void want(
      ProcessName name,
      String workerType,
      ByteString args,
      CompletableFuture<WorkerStart> outcome) {
    Optional<DesiredWorker> known = parts.table().find(name);
    if (known.isPresent() && known.get().isDesired()) {
      outcome.complete(new WorkerStart.AlreadyDesired(known.get().workerType(), processOf(name)));
      return;
    }
    // The process that was stopped may still have the name.
    Optional<Pid> former = known.flatMap(_ -> parts.ports().names().whereis(name));
    parts.firstStarts().add(name, former, outcome);
    long generation = known.map(DesiredWorker::generation).orElse(0L) + 1;
    var wish =
        new DesiredWorker(name, generation, Status.WANTED, parts.selfName(), workerType, args);
    var _ = parts.wishes().put(wish);
    reconciliation.wake(name);
    parts.after(
        parts.options().pace().startTimeout(),
        () -> {
          if (!outcome.isDone()) {
            var pending = new WorkerStart.Pending(whatIsMissing(name, workerType));
            parts.firstStarts().giveUp(name, outcome, pending);
          }
        });
  }

  /** The process of a worker; empty if it does not run, even if another process has its name. */
  private Optional<Pid> processOf(ProcessName name) {
    return claimOf(name).filter(claim -> !isStateLost(claim)).map(Claim::owner);
  }

  /** The claim of a worker's process, even of one that waits for the worker's state. */
  private Optional<Claim> claimOf(ProcessName name) {
    return parts.ports().names().claim(name).filter(Claim::isFenced);
  }

  private static boolean isStateLost(Claim claim) {
    return Epoch.isLowest(claim.metadata().getOrDefault(Claim.FENCE, ""));
  }

  private String whatIsMissing(ProcessName name, String workerType) {
    Optional<Claim> other = parts.ports().names().claim(name).filter(claim -> !claim.isFenced());
    if (other.isPresent()) {
      return "the name belongs to process %s, which is not a worker".formatted(other.get().owner());
    }
    if (parts.view().place(workerType, name).isPresent()) {
      return "not started within " + parts.options().pace().startTimeout();
    }
    String role =
        Optional.ofNullable(parts.types().get(workerType))
            .flatMap(WorkerType::role)
            .map(needed -> " and role " + needed)
            .orElse("");
    return "expected a node with worker type %s%s, got: %s"
        .formatted(workerType, role, parts.view().rolesOfNodes());
  }

  @Override
  public boolean stop(ProcessName name) {
    boolean wasWanted = isDesired(name);
    parts.post(() -> unwant(name));
    return wasWanted;
  }

  private void unwant(ProcessName name) {
    parts
        .table()
        .find(name)
        .filter(DesiredWorker::isDesired)
        .ifPresent(wish -> parts.wishes().put(wish.with(Status.STOPPED)));
    reconciliation.wake(name);
    if (claimOf(name).isEmpty()) {
      reconciliation.endStopped(name);
    }
  }

  @Override
  public boolean isDesired(ProcessName name) {
    return parts.table().find(name).filter(DesiredWorker::isDesired).isPresent();
  }

  @Override
  public List<WorkerView> workers() {
    return parts.table().wanted().stream()
        .map(
            wish ->
                new WorkerView(
                    wish.name(),
                    wish.workerType(),
                    wish.generation(),
                    processOf(wish.name()),
                    parts.view().place(wish.workerType(), wish.name()),
                    claimOf(wish.name()).filter(FleetNode::isStateLost).isPresent()))
        .toList();
  }

  @Override
  public Optional<NodeName> placeOf(ProcessName name) {
    return parts.table().find(name).flatMap(wish -> parts.view().place(wish.workerType(), name));
  }

  @Override
  public List<MoveView> moves() {
    return ask(() -> reconciliation.moves().views(parts.now()), List.of());
  }

  @Override
  public FleetStats stats() {
    return ask(this::count, new FleetStats(0, 0, 0, 0, 0, 0, Duration.ZERO, 0));
  }

  private FleetStats count() {
    Moves moves = reconciliation.moves();
    List<LocalWorker> underWay = moves.underWay();
    long oldestNanos =
        underWay.stream().mapToLong(worker -> parts.now() - worker.movingNanos).max().orElse(0);
    return new FleetStats(
        (int) workers.all().stream().filter(worker -> worker.phase == Phase.RUNNING).count(),
        workers.started(),
        moves.out(),
        moves.in(),
        moves.calledOff(),
        underWay.size(),
        Duration.ofNanos(oldestNanos),
        framesRefused.get());
  }

  private <T> T ask(Supplier<T> question, T ifClosed) {
    if (isClosed) {
      return ifClosed;
    }
    var answer = new CompletableFuture<T>();
    parts.post(() -> answer.complete(question.get()));
    try {
      return answer.get(ANSWER_MAX.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ifClosed;
    } catch (TimeoutException | ExecutionException e) {
      return ifClosed;
    }
  }

  // What others say

  private void frame(NodeId from, Frame frame) {
    FleetWire.Said said;
    try {
      said = FleetWire.decode(frame.payload());
    } catch (WireException e) {
      framesRefused.incrementAndGet();
      LOG.warn("fleet: a frame of node {} was refused: {}", from, e.getMessage());
      return;
    }
    switch (said) {
      case FleetWire.Said.OfMove(MoveMessage message) -> workers.receive(from, message);
      case FleetWire.Said.OfWishes(FleetMessage message) -> {
        // What is dropped here is found by the next digest.
        var _ = parts.loop().offer(() -> receive(from, message));
      }
    }
  }

  private void receive(NodeId from, FleetMessage message) {
    switch (message) {
      case FleetMessage.Digest(Set<String> theirTypes, List<Long> sums) -> {
        parts.view().types(from.name(), theirTypes, parts.now());
        parts.wishes().compare(from, sums);
      }
      case FleetMessage.Want(Set<Integer> buckets) -> parts.wishes().tell(from.name(), buckets);
      case FleetMessage.Wishes(List<DesiredWorker> theirs) -> theirs.forEach(this::join);
      case FleetMessage.FirstStart(ProcessName name, FleetMessage.Outcome outcome) ->
          parts.firstStarts().answer(name, outcome);
    }
  }

  private void join(DesiredWorker wish) {
    Optional<DesiredWorker> ours = parts.table().find(wish.name());
    if (parts.table().join(wish, FleetContext.wallMillis())) {
      // Somebody here waits for a start that was asked for before this node knew of the stop.
      ours.filter(our -> our.writer().equals(parts.selfName()))
          .filter(_ -> parts.firstStarts().isAwaited(wish.name()))
          .flatMap(our -> our.above(wish))
          .ifPresent(parts.wishes()::put);
      reconciliation.wake(wish.name());
    }
  }

  private void member(MemberEvent event) {
    Member member = event.member();
    parts.view().member(member, parts.now());
    if (event instanceof MemberEvent.Down) {
      workers.nodeDown(member.id());
      reconciliation.nodeDown();
    } else {
      reconciliation.clusterChanged();
    }
  }

  /** On the thread of the names. */
  private void named(NameEvent event) {
    Optional<Pid> owner =
        switch (event) {
          case NameEvent.Registered(var _, Pid now) -> Optional.of(now);
          case NameEvent.Moved(var _, var _, Pid now) -> Optional.of(now);
          case NameEvent.Unregistered _ -> Optional.empty();
        };
    if (parts.table().find(event.name()).isPresent()) {
      workers.nameTaken(event.name(), owner);
      parts.post(() -> reconciliation.wake(event.name()));
    }
    if (event instanceof NameEvent.Unregistered(ProcessName name, Pid before)
        && !parts.isUp(before.node())) {
      parts.post(() -> reconciliation.endStopped(name));
    }
  }

  /** Says at once what this node has, so that a new peer can place workers here. */
  private final class LinkNews implements Transport.LinkListener {

    @Override
    public void onUp(NodeId peer) {
      parts.post(
          () -> {
            var _ = parts.links().send(peer.name(), digest());
            workers.lookForBranches();
          });
    }

    @Override
    public void onDown(NodeId peer) {
      // Gossip says who is down; a link alone proves nothing.
    }
  }

  /** Returns when the next tick is due if nothing happens. */
  private Duration tick() {
    long now = parts.now();
    reconciliation.tick(now);
    long wallMillis = FleetContext.wallMillis();
    boolean isQuiet = wallMillis - parts.table().changedMillis() >= QUIET.toMillis();
    if (now - digestNanos >= (isQuiet ? DIGEST : DIGEST_IN_CHANGE).toNanos()) {
      digestNanos = now;
      parts.table().forgetStopped(wallMillis);
      parts.links().sendToAll(digest());
    }
    file.ifPresent(kept -> kept.keep(parts.table(), now));
    return reconciliation.isAtRest() ? REST_TICK : TICK;
  }

  private FleetMessage digest() {
    return parts.wishes().digest(types());
  }

  @Override
  public CompletableFuture<DrainReport> drain() {
    return reconciliation.drain().begin();
  }

  @Override
  public void endDrain() {
    parts.post(reconciliation.drain()::timeOut);
  }

  @Override
  public DrainReport drainProgress() {
    return reconciliation.drain().progress();
  }

  @Override
  public void close() {
    for (LocalWorker worker : ask(workers::all, List.<LocalWorker>of())) {
      parts.ports().processes().exit(worker.pid, new ExitReason.NodeLeaving(parts.selfName()));
    }
    isClosed = true;
    parts.loop().close();
    file.ifPresent(kept -> kept.close(parts.table()));
  }
}
