package io.roster.node.fleet.internal;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers;
import io.roster.net.codec.CodecException;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.Ring;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.shard.Slot;
import io.roster.node.fleet.internal.shard.StoreClient;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.fleet.internal.wire.ShardWire;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the {@link ShardNode} to links, gossip, the store and processes. The node runs on the
 * part "workers". Messages do not pass through that part. Thread-safe unless a method says
 * otherwise.
 */
final class ShardHost implements ShardNode.Host {

  private static final Logger LOG = LoggerFactory.getLogger(ShardHost.class);

  private static final Duration BUSY_TICK = Duration.ofMillis(20);
  private static final Duration TICK = Duration.ofMillis(50);

  /** A call fails this long before its deadline, so that the reason reaches its caller. */
  private static final long DUE_NANOS = Duration.ofMillis(120).toNanos();

  /** How long a node looks for others before it opens shards: always, with seeds, and at most. */
  private static final long ADMIT_NANOS = Duration.ofMillis(300).toNanos();

  private static final long ADMIT_ALONE_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long ADMIT_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  /** A client that reaches only this node reconnects so often, and is refused in between. */
  private static final long SEND_AWAY_NANOS = Duration.ofMillis(500).toNanos();

  private static final ExitReason NAME_TAKEN =
      new ExitReason.Shutdown("another process has its name");

  final WorkerRuntime runtime;
  final ShardSetup setup;
  final StoreLanes store;
  final NameReports names;
  final RunningWorkers running;
  final IdLimits idLimits;
  final Parcels parcels;
  final Router router;
  final ShardNode node;
  final Declarations starts;
  final ShardDrain drain;
  final PendingCalls pending = new PendingCalls();
  final AtomicLong framesRefused = new AtomicLong();

  /** The arguments of a worker with an id. */
  final ByteString emptyArgs;

  private final Transport transport;
  private final Membership membership;
  private final HeapWatch heap = new HeapWatch();
  private final long startNanos;

  /** The linked nodes that have the same store, and all that have named theirs. */
  private final Set<NodeId> peers = ConcurrentHashMap.newKeySet();

  private final Set<NodeId> heard = ConcurrentHashMap.newKeySet();

  private volatile Optional<String> outage = Optional.empty();
  private volatile Consumer<Set<NodeId>> whileOutside = _ -> {};

  // Confined to the part.
  private boolean isAdmitted;
  private boolean isTickDue;
  private long sentAwayNanos;
  private boolean hasLoggedProblem;
  private Timers.Scheduled timer = () -> false;
  private ShardNode.Standing standing = ShardNode.Standing.JOINING;

  ShardHost(WorkerRuntime runtime, ShardSetup setup, FleetOptions options) {
    this.runtime = runtime;
    this.setup = setup;
    transport = runtime.ports.transport();
    membership = runtime.ports.membership();
    startNanos = runtime.now();
    sentAwayNanos = startNanos;
    try {
      emptyArgs = runtime.ports.messages().encodeValue(String.class, "");
    } catch (CodecException e) {
      throw new IllegalStateException("invariant: a string can be encoded", e);
    }
    store = new StoreLanes(setup.database(), runtime.part, setup.threads(), this::tickSoon);
    names = new NameReports(this);
    running = new RunningWorkers(runtime);
    idLimits = new IdLimits(store);
    parcels = new Parcels(this);
    router = new Router(runtime.system.node(), parcels);
    node = new ShardNode(runtime.system.node(), setup.database().shardsPerType(), router, this);
    starts = new Declarations(this, options.startTimeout());
    drain = new ShardDrain(this);
  }

  void start() {
    runtime.part.onRestart(
        () -> {
          isTickDue = false;
          tickSoon();
          node.reviewAll();
        });
    transport.onFrames(Feature.FLEET, this::onFrame);
    transport.onLinks(Transport.LinkListener.of(this::onLinkUp, this::onLinkDown));
    membership.subscribe(event -> execute(() -> onMember(event.member())));
    setup.beforeMonitors().subscribe(this::releaseNames);
    var _ = runtime.ports.names().watchAll(this::onName);
    execute(
        () -> {
          onMember(membership.self());
          node.setTypes(runtime.runnableTypes());
        });
  }

  /** Runs a task on the part, and then lets the node act on it. */
  void execute(Runnable task) {
    runtime.part.execute(
        () -> {
          tickSoon();
          task.run();
        });
  }

  /** The tick follows the tasks that are queued, so that a burst of them shares one. */
  private void tickSoon() {
    if (!isTickDue) {
      isTickDue = true;
      runtime.part.execute(this::tick);
    }
  }

  private void tick() {
    isTickDue = false;
    var _ = timer.cancel();
    admitIfDue();
    boolean isBusy = node.tick();
    isBusy |= names.tick();
    timer = runtime.part.after(isBusy ? BUSY_TICK : TICK, this::tickSoon);
    runtime.handlers.tick(runtime.now());
    drain.tick();
    watchStore();
    watchStanding();
    relieveHeap();
  }

  private void admitIfDue() {
    if (isAdmitted || runtime.refusal.isDone()) {
      return;
    }
    long age = runtime.now() - startNanos;
    var others =
        membership.members().stream()
            .filter(Member::isUp)
            .map(Member::id)
            .filter(id -> !id.equals(runtime.system.node()))
            .toList();
    boolean looks = others.isEmpty() && setup.hasSeeds() && age < ADMIT_ALONE_NANOS;
    if (age >= ADMIT_NANOS_MAX || (age >= ADMIT_NANOS && !looks && heard.containsAll(others))) {
      isAdmitted = true;
      node.admit();
    }
  }

  /** During an outage and once after it, every worker that waits for the store is woken. */
  private void watchStore() {
    Optional<String> before = outage;
    Optional<String> problem = store.problem();
    outage =
        problem.isPresent() || node.isStoreAway()
            ? Optional.of("the store cannot be reached: " + problem.orElse("no recent answer"))
            : Optional.empty();
    if (problem.isPresent() != hasLoggedProblem) {
      hasLoggedProblem = problem.isPresent();
      if (hasLoggedProblem) {
        LOG.warn("{}: {}", runtime.self, outage.orElseThrow());
      } else {
        LOG.info("{}: the store answers again", runtime.self);
      }
    }
    if (outage.isPresent() || before.isPresent()) {
      Optional<CallFailure> failure = outage.map(CallFailure.NotSent::new);
      slots().forEach(slot -> slot.expire(failure));
    }
  }

  private void watchStanding() {
    ShardNode.Standing now = node.standing();
    if (now == ShardNode.Standing.OUTSIDE && runtime.now() - sentAwayNanos >= SEND_AWAY_NANOS) {
      sentAwayNanos = runtime.now();
      whileOutside.accept(node.side());
    }
    if (now != standing && standing != ShardNode.Standing.JOINING) {
      LOG.info(
          "{}: {}",
          runtime.self,
          now == ShardNode.Standing.WORKING
              ? "runs workers again"
              : "runs no workers now; the working side is " + node.side());
    }
    standing = now;
  }

  /** {@code listener} gets the working side again and again, while this node is cut off from it. */
  void whileOutside(Consumer<Set<NodeId>> listener) {
    whileOutside = listener;
  }

  /** Passivates the least recently used workers. */
  private void relieveHeap() {
    double share = heap.excess();
    if (share == 0) {
      return;
    }
    long now = runtime.system.ticker().nowNanos();
    long[] ages = workers().mapToLong(worker -> now - worker.usedNanos()).sorted().toArray();
    if (ages.length > 0) {
      int kept = (int) (ages.length * (1 - share));
      LOG.info(
          "{}: the heap is tight; passivating {} workers early", runtime.self, ages.length - kept);
      workers().filter(it -> now - it.usedNanos() >= ages[kept]).forEach(ShardWorker::evict);
    }
  }

  Stream<Slot> slots() {
    return node.shards().stream().flatMap(shard -> shard.slots().stream());
  }

  private Stream<ShardWorker<?, ?, ?>> workers() {
    return slots()
        .filter(slot -> !slot.lease().shard().isDeclared())
        .map(slot -> (ShardWorker<?, ?, ?>) slot.body());
  }

  /** Why the store does not answer, if it does not. */
  Optional<String> outage() {
    return outage;
  }

  static boolean isDue(long deadlineNanos) {
    return deadlineNanos != Signal.Message.NO_DEADLINE
        && deadlineNanos - System.nanoTime() < DUE_NANOS;
  }

  // Addresses

  /** The type with ids that a name belongs to. A declared worker of that name goes first. */
  Optional<WorkerType<?, ?, ?>> perIdType(ProcessName name) {
    String text = name.value();
    int slash = text.indexOf('/');
    WorkerType<?, ?, ?> type = slash < 1 ? null : runtime.types.get(text.substring(0, slash));
    return type != null && type.isPerId() && slash + 1 < text.length()
        ? Optional.of(type)
        : Optional.empty();
  }

  ShardId shardOf(String type, ProcessName worker) {
    return ShardId.of(type, worker, setup.database().shardsPerType());
  }

  /** Empty unless this node knows the name as a worker's. */
  Optional<ShardId> shardOf(ProcessName name) {
    ShardId declared = ShardId.declared(name);
    if (node.directory.find(declared).isPresent()) {
      return Optional.of(declared);
    }
    int slash = name.value().indexOf('/');
    if (slash < 1 || slash + 1 == name.value().length()) {
      return Optional.empty();
    }
    // A node without the type's module forwards the messages of clients too.
    ShardId shard = shardOf(name.value().substring(0, slash), name);
    return perIdType(name).isPresent() || node.directory.find(shard).isPresent()
        ? Optional.of(shard)
        : Optional.empty();
  }

  /** The pid of no process if this node knows none. */
  Pid processOf(ProcessName worker) {
    return names.table.whereis(worker).orElseGet(() -> Pid.outside(runtime.system.node()));
  }

  private Optional<Slot> slotOf(ProcessName worker) {
    return shardOf(worker).flatMap(node::find).flatMap(shard -> shard.find(worker));
  }

  /** The owner of a name, if that is no worker. */
  Optional<Pid> otherOwner(ProcessName name) {
    Optional<Pid> owner = runtime.ports.names().whereis(name);
    return owner.isEmpty() || owner.equals(names.table.whereis(name))
        ? Optional.empty()
        : runtime.ports.names().claim(name).filter(it -> it.id().number() >= 0).map(Claim::owner);
  }

  // Events

  /** Runs on the part. */
  void onMember(Member member) {
    NodeId id = member.id();
    // An event may be older than what this node has just published.
    Member current = id.equals(runtime.system.node()) ? membership.self() : member;
    if (current.isUp()) {
      var metadata = current.metadata();
      boolean isSuspect = current.state() == MemberState.SUSPECT;
      node.onUp(new Placement.Node(id, metadata.weight(), metadata.leaving(), isSuspect));
    } else {
      node.onDown(id);
    }
  }

  private void releaseNames(MemberEvent event) {
    if (event instanceof MemberEvent.Down) {
      releaseNames(event.member().id());
    }
  }

  private void releaseNames(NodeId failed) {
    names.table.hide(failed);
    execute(
        () -> {
          names.table.sweep(running::onFailed);
          names.table.announceEvents();
        });
  }

  /** Runs on the thread of the names. */
  private void onName(NameEvent event) {
    ProcessName name = event.name();
    if (event instanceof NameEvent.Unregistered) {
      return;
    }
    runtime.failures.onRunning(name);
    if (otherOwner(name).isPresent()) {
      slotOf(name).ifPresent(slot -> slot.body().requestStop(NAME_TAKEN));
    }
  }

  private void onLinkUp(NodeId peer) {
    runtime.send(peer.name(), new FleetMessage.Store(setup.database().id()));
  }

  private void onLinkDown(NodeId peer) {
    peers.remove(peer);
    heard.remove(peer);
    if (!runtime.isUp(peer)) {
      releaseNames(peer);
    }
    execute(() -> node.onLinkDown(peer));
  }

  private void onStore(NodeId peer, String id) {
    if (id.equals(setup.database().id())) {
      peers.add(peer);
      execute(
          () -> {
            node.onLinkUp(peer);
            names.onLinkUp(peer);
          });
    } else if (!heard.contains(peer)) {
      runtime.onOtherStore(
          peer, setup.database().location(), id.isEmpty() ? "memory" : "another database");
    }
    heard.add(peer);
  }

  private void onFrame(NodeId from, Frame frame) {
    try {
      ShardTraffic traffic = ShardWire.decode(frame.payload()).orElse(null);
      if (traffic != null) {
        onTraffic(from, traffic);
        return;
      }
      switch (FleetWire.decode(frame.payload())) {
        case FleetMessage.Store(String id) -> onStore(from, id);
        case FleetMessage.Digest _ -> onStore(from, "");
        case FleetMessage.Probe probe -> runtime.probes.deliver(probe);
        case FleetMessage.CallFailed failed -> runtime.probes.deliver(failed);
        case FleetMessage.Failed(var name, String reason, var kind) ->
            runtime.failures.add(name, reason, kind == FleetMessage.Failed.Kind.CANNOT_START);
        default -> {} // from a node without a database
      }
    } catch (WireException e) {
      framesRefused.incrementAndGet();
      LOG.warn("fleet: dropped an invalid frame from {}: {}", from, e.getMessage());
    }
  }

  private void onTraffic(NodeId from, ShardTraffic traffic) {
    switch (traffic) {
      case ShardTraffic.Letter letter -> parcels.onLetter(from, letter);
      case ShardTraffic.Returned(var letter) -> parcels.onReturned(letter);
      case ShardTraffic.Refusal refusal -> parcels.onRefusal(refusal);
      case ShardTraffic.Marker(Header lease, boolean isBack) when isBack ->
          router.onMarker(lease.shard(), lease.epoch());
      case ShardTraffic.Marker marker -> send(from, new ShardTraffic.Marker(marker.lease(), true));
      case ShardTraffic.Names(boolean isFirst, boolean isLast, var updates) -> {
        // Not on the part: a reply may follow, and its receiver may look the name up.
        names.table.onReport(from, isFirst, isLast, updates);
        names.table.announceEvents();
      }
      case ShardTraffic.FirstStart start -> execute(() -> starts.onFirstStart(from, start));
      case ShardTraffic.NewKept(var worker) -> slotOf(worker).ifPresent(Slot::load);
      case ShardMessage message -> execute(() -> node.onMessage(from, message));
    }
  }

  // Sending

  /** Sends a frame that may be refused. */
  Sent offer(NodeId to, Lane lane, ShardTraffic traffic) {
    return transport.isLinked(to)
        ? transport.send(to.name(), lane, new Frame(Feature.FLEET, ShardWire.encode(traffic)))
        : new Sent.NotConnected();
  }

  /** Sends a frame that is lost only with the link. */
  @Override
  public Sent send(NodeId to, ShardTraffic traffic) {
    Lane lane =
        switch (traffic) {
          case ShardTraffic.Returned(var letter) -> Parcels.laneOf(letter.shard());
          case ShardTraffic.Marker marker -> Parcels.laneOf(marker.lease().shard());
          case ShardMessage.Forwarded(Header lease) -> Parcels.laneOf(lease.shard());
          default -> Lane.control();
        };
    return transport.isLinked(to)
        ? transport.sendOrBreak(
            to.name(), lane, new Frame(Feature.FLEET, ShardWire.encode(traffic)))
        : new Sent.NotConnected();
  }

  // The surroundings of the node and its shards

  @Override
  public long nowNanos() {
    return runtime.now();
  }

  @Override
  public long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  @Override
  public NodeTable.Presence presence(Set<NodeId> reaches, long beats) {
    Member self = membership.self();
    return new NodeTable.Presence(self.id(), self.gossipAddress(), reaches, beats);
  }

  @Override
  public void meet(NodeTable.Presence stranger) {
    // Gossip retries the members that have failed by itself.
    if (membership
        .member(stranger.node().name())
        .filter(it -> it.id().compareTo(stranger.node()) >= 0)
        .isEmpty()) {
      var _ = setup.network().meet(stranger.gossip());
    }
  }

  @Override
  public Ring ringOf(Map<NodeName, Integer> weights) {
    return new Ring(weights);
  }

  @Override
  public ShardNode.Type type(String alias) {
    WorkerType<?, ?, ?> type = requireNonNull(runtime.types.get(alias));
    return new ShardNode.Type(type.isPerId(), type.durability().holdsAnswers(), type.isMovable());
  }

  @Override
  public boolean hasRoomFor(int workers) {
    return runtime.system.stats().processes() + workers < setup.processesMax();
  }

  @Override
  public Set<NodeId> peers() {
    return peers;
  }

  @Override
  public String obstacle(ShardId shard) {
    String type =
        shard.isDeclared() ? node.directory.find(shard).map(Header::type).orElse("") : shard.name();
    if (outage.isPresent()) {
      return outage.orElseThrow();
    }
    if (!type.isEmpty() && node.placement.place(type, shard).isEmpty()) {
      String role =
          Optional.ofNullable(runtime.types.get(type))
              .flatMap(WorkerType::role)
              .map(required -> " and role " + required)
              .orElse("");
      String roles =
          membership.members().stream()
              .filter(Member::isUp)
              .map(member -> member.id().name() + " " + member.metadata().roles())
              .collect(Collectors.joining(", "));
      return "no node can run it: expected a node with worker type %s%s, got: %s"
          .formatted(type, role, roles);
    }
    return "shard " + shard + " did not run on a connected node in time";
  }

  @Override
  public void onMoveEnded(ShardNode.Moving move, Optional<String> failure) {
    running.onMoveEnded(move, failure);
  }

  @Override
  public void onShutDown(int workers) {
    running.onShutDown(workers);
  }

  @Override
  public StoreClient store() {
    return store;
  }

  /** Outside the sender's process, which would become the worker's parent. */
  @Override
  public Slot.Body spawn(Slot slot) {
    var worker =
        new ShardWorker<>(this, slot, requireNonNull(runtime.types.get(slot.lease().type())));
    ThreadContext.runOutsideProcess(worker::start);
    return worker;
  }

  @Override
  public Optional<String> refusal(ProcessName worker) {
    Optional<Pid> other = otherOwner(worker);
    return other.isPresent()
        ? Optional.of(
            "the name %s belongs to process %s, which is not a worker"
                .formatted(worker, other.get()))
        : running.delay(worker);
  }

  @Override
  public boolean isStoreAway() {
    return node.isStoreAway();
  }

  @Override
  public void keep(Header lease, Kept state) {
    var notice = new ShardTraffic.NewKept(state.name());
    Runnable announce =
        () -> {
          peers.forEach(peer -> send(peer, notice));
          onTraffic(runtime.system.node(), notice);
        };
    execute(() -> node.keep(lease, state, announce));
  }

  @Override
  public void onChanged(Shard shard) {
    execute(() -> node.onChanged(shard));
  }
}
