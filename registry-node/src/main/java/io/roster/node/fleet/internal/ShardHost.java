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
import io.roster.net.internal.call.OnceCalls;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.Ring;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.shard.Slot;
import io.roster.node.fleet.internal.shard.Standing;
import io.roster.node.fleet.internal.shard.StoreClient;
import io.roster.node.fleet.internal.shard.Voters;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.Upgrade;
import io.roster.node.groups.internal.PublicationTap;
import io.roster.node.internal.listeners.Inline;
import io.roster.node.names.NameEvent;
import io.roster.node.quorum.internal.Leases;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
  final WorkerStore workers;

  /** Empty with a database. */
  final Optional<MemoryHost> memory;

  final StoreLanes store;
  final NameReports names;
  final RunningWorkers running;
  final IdLimits idLimits;
  final Parcels parcels;
  final Router router;
  final ShardNode node;
  final ShardAddresses addresses;
  final ShardLinks links;
  final Declarations starts;
  final ShardDrain drain;
  final Freeze freeze;
  final ImportHolds holds;
  final OnceCalls once;
  final CallerMeter callerMeter = new CallerMeter(this);
  final PostOffice office = new PostOffice(this);
  final StoredTopics topics = new StoredTopics(this);
  final HeapWatch heap = new HeapWatch();
  final PendingCalls pending = new PendingCalls();

  /** The arguments of a worker with an id. */
  final ByteString emptyArgs;

  final Optional<Upgrade> upgrade;

  private final Alarms alarms = new Alarms(this);
  private final Membership membership;
  private final Optional<Voters> voters;
  private final Optional<GoneBackWatch> goneBack;
  private final long startNanos;

  private volatile Optional<String> outage = Optional.empty();
  private volatile Consumer<Set<NodeId>> whileOutside = _ -> {};

  // Confined to the part.
  private boolean isAdmitted;
  private boolean isTickDue;
  private long sentAwayNanos;
  private long sweptNanos;
  private boolean hasLoggedProblem;
  private Timers.Scheduled timer = () -> false;
  private boolean isWorking;

  ShardHost(WorkerRuntime runtime, ShardSetup setup, FleetOptions options) {
    this.runtime = runtime;
    this.setup = setup;
    membership = runtime.ports.membership();
    startNanos = runtime.now();
    sentAwayNanos = startNanos;
    sweptNanos = startNanos;
    try {
      emptyArgs = runtime.ports.messages().encodeValue(String.class, "");
    } catch (CodecException e) {
      throw new IllegalStateException("invariant: a string can be encoded", e);
    }
    memory =
        setup.database().isPresent()
            ? Optional.empty()
            : Optional.of(new MemoryHost(this, options));
    var leases = Leases.of(runtime.system);
    voters =
        memory.isPresent() && leases.isEnabled()
            ? Optional.of(new LeasedVoters(leases))
            : Optional.empty();
    workers = memory.<WorkerStore>map(it -> it.store).orElseGet(setup.database()::orElseThrow);
    store = new StoreLanes(workers, runtime.part, setup.threads(), this::tickSoon, runtime.meters);
    names = new NameReports(this);
    running = new RunningWorkers(runtime);
    idLimits = new IdLimits(store);
    parcels = new Parcels(this);
    router = new Router(runtime.system.node(), parcels);
    node = new ShardNode(runtime.system.node(), workers.shardsPerType(), router, this);
    goneBack =
        setup.database().map(it -> new GoneBackWatch(it, store, node::onGoneBack, startNanos));
    upgrade = setup.upgrade().map(it -> new Upgrade(it, new UpgradeHost(this)));
    upgrade.ifPresent(it -> setup.partitions().holdWhile(it::isStoreHeld));
    addresses = new ShardAddresses(runtime, node, names.table, workers.shardsPerType(), upgrade);
    links = new ShardLinks(this);
    starts = new Declarations(this, options.startTimeout());
    drain = new ShardDrain(this, options.drainTimeout());
    holds = new ImportHolds(node.directory);
    freeze = new Freeze(this);
    once =
        new OnceCalls(
            runtime.system, runtime.ports.messages().types(), runtime.ports.clock(), false);
  }

  void start() {
    runtime.part.onRestart(
        () -> {
          isTickDue = false;
          tickSoon();
          node.reviewAll();
        });
    links.listen();
    PublicationTap.of(runtime.system).listen(topics::onPublished);
    memory.ifPresent(MemoryHost::start);
    upgrade.ifPresent(Upgrade::start);
    if (voters.isPresent()) {
      var _ = Leases.of(runtime.system).onChange(() -> execute(() -> {}));
    }
    membership.subscribe(event -> execute(() -> onMember(event.member())));
    setup.beforeMonitors().subscribe(this::releaseNames);
    var _ = runtime.ports.names().watchAll((NameEvent.Listener & Inline) this::onName);
    execute(
        () -> {
          onMember(membership.self());
          node.setTypes(runtime.runnableTypes());
        });
  }

  /** Present while old nodes have the workers, or might. */
  Optional<Upgrade> upgrading() {
    return upgrade.filter(Upgrade::isActive);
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
    memory.ifPresent(MemoryHost::tick);
    goneBack.ifPresent(it -> it.tick(runtime.now()));
    boolean isBusy = node.tick();
    isBusy |= names.tick();
    timer = runtime.part.after(isBusy ? BUSY_TICK : TICK, this::tickSoon);
    runtime.handlers.tick(runtime.now());
    drain.tick();
    freeze.tick();
    watchStore();
    watchStanding();
    alarms.tick();
    heap.relieve(runtime, this::slots, setup.partitions().localBytes());
  }

  private void admitIfDue() {
    if (isAdmitted || runtime.refusal.isDone() || upgrading().isPresent()) {
      return;
    }
    long age = runtime.now() - startNanos;
    var others =
        membership.members().stream()
            .filter(Member::isUp)
            .map(Member::id)
            .filter(id -> !id.equals(runtime.system.node()))
            .toList();
    boolean looks =
        memory.isEmpty() && others.isEmpty() && setup.hasSeeds() && age < ADMIT_ALONE_NANOS;
    if (age >= ADMIT_NANOS_MAX
        || (age >= ADMIT_NANOS && !looks && links.heard.containsAll(others))) {
      isAdmitted = true;
      node.side.admit();
    }
  }

  /** During an outage and once after it, every worker that waits for the store is woken. */
  private void watchStore() {
    Optional<String> before = outage;
    Optional<String> problem = problem();
    outage =
        problem.isPresent() || node.side.isStoreAway()
            ? Optional.of("the store cannot be reached: " + problem.orElse("no recent reply"))
            : Optional.empty();
    // A leaving node closes the memory store once it has no shards.
    boolean isDone = node.isEmpty() && membership.self().metadata().leaving();
    if (problem.isPresent() != hasLoggedProblem && !isDone) {
      hasLoggedProblem = problem.isPresent();
      if (hasLoggedProblem) {
        LOG.warn("{}: {}", runtime.self, outage.orElseThrow());
      } else {
        LOG.info("{}: the store replies again", runtime.self);
      }
    }
    if (outage.isPresent() ? runtime.now() - sweptNanos >= TICK.toNanos() : before.isPresent()) {
      sweptNanos = runtime.now();
      Optional<CallFailure> failure = outage.map(CallFailure.NotSent::new);
      slots().forEach(slot -> slot.expire(failure));
    }
  }

  /** The memory store fails for a moment with every node, which is no outage. */
  Optional<String> problem() {
    return memory.isPresent() ? memory.get().problem() : store.problem();
  }

  private void watchStanding() {
    Standing now = node.side.standing();
    if (now == Standing.OUTSIDE && runtime.now() - sentAwayNanos >= SEND_AWAY_NANOS) {
      sentAwayNanos = runtime.now();
      Set<NodeId> others = voters.isPresent() ? lostMembers() : node.side.nodes();
      if (voters.isEmpty() || !others.isEmpty()) {
        whileOutside.accept(others);
      }
    }
    if (isWorking != (now == Standing.WORKING)) {
      isWorking = !isWorking;
      LOG.info(
          "{}: runs {}; the working side is {}",
          runtime.self,
          isWorking ? "workers" : "no workers",
          new TreeSet<>(node.side.nodes()));
    }
  }

  /** If any side has the quorum, it is among these. */
  private Set<NodeId> lostMembers() {
    return membership.members().stream()
        .filter(member -> member.state() == MemberState.DEAD)
        .map(Member::id)
        .collect(Collectors.toSet());
  }

  /** {@code listener} gets the working side again and again, while this node is cut off from it. */
  void whileOutside(Consumer<Set<NodeId>> listener) {
    whileOutside = listener;
  }

  Stream<Slot> slots() {
    return node.shards().stream().flatMap(shard -> shard.slots().stream());
  }

  /** Why the store does not answer, if it does not. */
  Optional<String> outage() {
    return outage;
  }

  /** Like {@link #outage}, but only if a request to the database has failed or hangs. */
  Optional<String> certainOutage() {
    return node.side.isStoreAway() && store.problem().isPresent()
        ? outage.or(() -> Optional.of("the store cannot be reached"))
        : Optional.empty();
  }

  /** See {@link ChangeGate#refuseChange}. */
  Optional<String> refuseChange(int bytesBefore, int bytesAfter) {
    Optional<String> frozen = freeze.refusal();
    return frozen.isEmpty() && bytesAfter > bytesBefore
        ? memory.flatMap(MemoryHost::refuseGrowth)
        : frozen;
  }

  static boolean isDue(long deadlineNanos) {
    return deadlineNanos != Signal.Message.NO_DEADLINE
        && deadlineNanos - System.nanoTime() < DUE_NANOS;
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

  void releaseNames(NodeId failed) {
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
    if (addresses.otherOwner(name).isPresent()) {
      addresses.slotOf(name).ifPresent(slot -> slot.requestStop(NAME_TAKEN));
    }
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
  public Optional<NodeTable.Side> sideOfStore() {
    return memory.map(MemoryHost::side);
  }

  @Override
  public Optional<Voters> voters() {
    return voters;
  }

  @Override
  public Set<NodeName> voterNames() {
    return Leases.of(runtime.system).voters();
  }

  @Override
  public boolean hasQuorum() {
    return voters.isEmpty() || voters.get().isHeld();
  }

  /** Asks the store itself: once it has dropped the other side, writes succeed without it. */
  @Override
  public boolean mayAcknowledge() {
    return voters.isEmpty()
        || (hasQuorum() && voters.get().isMajority(setup.partitions().side().nodes()));
  }

  @Override
  public boolean isRebalancing() {
    return memory.isPresent() && setup.partitions().isRebalancing();
  }

  @Override
  public NodeTable nodeTable() {
    return setup.database().orElseThrow().nodes();
  }

  @Override
  public NodeTable.Presence presence(Set<NodeId> reaches, long beats) {
    Member self = membership.self();
    return new NodeTable.Presence(self.id(), self.gossipAddress(), reaches, beats);
  }

  @Override
  public boolean hasLeft(NodeId node) {
    return membership
        .member(node.name())
        .filter(it -> it.id().equals(node) && it.state() == MemberState.LEFT)
        .isPresent();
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
  public void onOtherDatabase(NodeId peer) {
    String own = setup.database().orElseThrow().location();
    runtime.onOtherStore(peer, own, "another copy of that database");
  }

  @Override
  public List<Header> readHeaders(WorkerStore from) throws StoreException {
    return holds.readHeaders(from);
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
    return links.peers;
  }

  @Override
  public Sent send(NodeId to, ShardTraffic traffic) {
    return links.send(to, traffic);
  }

  @Override
  public String obstacle(ShardId shard) {
    return upgrading()
        .map(Upgrade::describe)
        .or(() -> outage)
        .or(() -> Optional.of(joining()).filter(_ -> node.side.nodes().isEmpty()))
        .or(
            () ->
                node.directory
                    .find(shard)
                    .filter(node::awaitsLease)
                    .flatMap(Header::owner)
                    .map(lost -> "the lease of node " + lost.name() + " has not ended yet"))
        .or(() -> unplaced(shard).map(why -> "no node can run it: " + why))
        .orElseGet(() -> "shard " + shard + " did not run on a connected node in time");
  }

  private String joining() {
    return voters.isEmpty()
        ? "node " + runtime.self + " is joining the store"
        : "node " + runtime.self + " does not share the store with a majority of the voters";
  }

  /** Why the ring has no node for a shard, if it has none. */
  Optional<String> unplaced(ShardId shard) {
    String type =
        shard.isDeclared() ? node.directory.find(shard).map(Header::type).orElse("") : shard.name();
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
      return Optional.of(
          "expected a node with worker type %s%s, got: %s".formatted(type, role, roles));
    }
    return Optional.empty();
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
    return memory.isPresent() ? memory.get() : store;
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
    Optional<Pid> other = addresses.otherOwner(worker);
    return other.isPresent()
        ? Optional.of(
            "the name %s belongs to process %s, which is not a worker"
                .formatted(worker, other.get()))
        : holds.refusal(worker).or(() -> running.delay(worker));
  }

  @Override
  public boolean isAwaited(Pid process) {
    return runtime.probes.isAwaited(process);
  }

  @Override
  public boolean isStoreAway() {
    return node.side.isStoreAway();
  }

  @Override
  public void keep(Header lease, Kept state) {
    execute(() -> node.keep(lease, state, () -> links.announceKept(state.name())));
  }

  @Override
  public void onChanged(Shard shard) {
    execute(() -> node.onChanged(shard));
  }
}
