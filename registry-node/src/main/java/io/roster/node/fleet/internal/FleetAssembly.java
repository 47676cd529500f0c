package io.roster.node.fleet.internal;

import static java.util.Objects.requireNonNull;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.FailureLog;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Part;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.call.OnceCalls;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.common.internal.Inline;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.activation.LoopPort;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.ShardLinks;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.cluster.Declarations;
import io.roster.node.fleet.internal.host.cluster.FrameReceiver;
import io.roster.node.fleet.internal.host.cluster.MemberWatch;
import io.roster.node.fleet.internal.host.cluster.ShardDrain;
import io.roster.node.fleet.internal.host.cluster.SideGossip;
import io.roster.node.fleet.internal.host.cluster.StandingWatch;
import io.roster.node.fleet.internal.host.cluster.StoreIdentity;
import io.roster.node.fleet.internal.host.cluster.StorePeers;
import io.roster.node.fleet.internal.host.cluster.TenureVoters;
import io.roster.node.fleet.internal.host.cluster.TrafficReceiver;
import io.roster.node.fleet.internal.host.delivery.Alarms;
import io.roster.node.fleet.internal.host.delivery.MailTransport;
import io.roster.node.fleet.internal.host.delivery.StoredTopics;
import io.roster.node.fleet.internal.host.job.JobPorts;
import io.roster.node.fleet.internal.host.job.Jobs;
import io.roster.node.fleet.internal.host.limit.Freeze;
import io.roster.node.fleet.internal.host.limit.HeapWatch;
import io.roster.node.fleet.internal.host.limit.IdLimits;
import io.roster.node.fleet.internal.host.limit.ImportHolds;
import io.roster.node.fleet.internal.host.limit.NodeLimits;
import io.roster.node.fleet.internal.host.limit.RowLimits;
import io.roster.node.fleet.internal.host.process.HandlerWatch;
import io.roster.node.fleet.internal.host.process.NodeWorkerContext;
import io.roster.node.fleet.internal.host.process.WorkerProcess;
import io.roster.node.fleet.internal.host.report.ActivationReports;
import io.roster.node.fleet.internal.host.report.NameReports;
import io.roster.node.fleet.internal.host.report.RunningWorkers;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.fleet.internal.host.routing.CallProbes;
import io.roster.node.fleet.internal.host.routing.CallerMeter;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.routing.Obstacles;
import io.roster.node.fleet.internal.host.routing.RoutedCalls;
import io.roster.node.fleet.internal.host.routing.RoutedCasts;
import io.roster.node.fleet.internal.host.routing.ShardAddresses;
import io.roster.node.fleet.internal.host.routing.StartChecks;
import io.roster.node.fleet.internal.host.routing.WorkerLocator;
import io.roster.node.fleet.internal.host.storage.DatabaseHost;
import io.roster.node.fleet.internal.host.storage.MemoryClient;
import io.roster.node.fleet.internal.host.storage.MemoryHost;
import io.roster.node.fleet.internal.host.storage.OutageWatch;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.host.storage.StoreUse;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.memory.WorkersFile;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.query.StoreAudit;
import io.roster.node.fleet.internal.query.StoreReader;
import io.roster.node.fleet.internal.query.StoredKeptStates;
import io.roster.node.fleet.internal.query.StoredWorkers;
import io.roster.node.fleet.internal.query.WorkerInspector;
import io.roster.node.fleet.internal.query.WorkerSearch;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.Ring;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.shard.ShardEnvironment;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.side.DatabaseSide;
import io.roster.node.fleet.internal.side.MemorySide;
import io.roster.node.fleet.internal.side.QuorumSide;
import io.roster.node.fleet.internal.side.SeedSearch;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.Upgrade;
import io.roster.node.fleet.internal.upgrade.UpgradeHost;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.fleet.internal.upgrade.wire.DesiredWire;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.NameEvent;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Creates the parts of a fleet from the bottom up, and connects them to the node. Only here are the
 * store, the side and the stand-in chosen. A part that calls one above it gets a port or a method
 * of this class.
 */
final class FleetAssembly {

  private static final ExitReason NAME_TAKEN =
      new ExitReason.Shutdown("another process has its name");

  /** Completes if this node must stop, because it does not fit its cluster. */
  private final CompletableFuture<String> refusal = new CompletableFuture<>();

  private final ShardLoop loop;
  private final WorkerTypes types;
  private final ShardLinks links;
  private final NameReports names;
  private final RunningWorkers running;
  private final WorkerFailures failures = new WorkerFailures();
  private final StoreLanes lanes;
  private final Directory directory = new Directory();
  private final LocalShards shards = new LocalShards();
  private final Placement placement;
  private final Router router;
  private final ShardNode node;
  private final WorkingSide side;
  private final StandIn standIn;
  private final StoreHost store;
  private final ImportHolds holds;
  private final ShardAddresses addresses;
  private final Jobs jobs;
  private final MailTransport mailTransport;
  private final StoredTopics topics;
  private final Declarations starts;
  private final FrameReceiver frames;

  private final FleetPorts ports;
  private final FleetStorage storage;
  private final FleetOptions options;
  private final ProcessRuntime system;
  private final FailureLog log;
  private final StoreIdentity identity;
  private final CallProbes probes;
  private final Optional<MemoryStore> memory;
  private final StoreClient client;
  private final Optional<Upgrade> upgrade;
  private final Obstacles obstacles;
  private final StartChecks checks;
  private final MemberWatch members;
  private final StorePeers peers;
  private final TrafficReceiver traffic;
  private final WorkerProcess.Shared processes;
  private final NodeId self;
  private final NodeFleet fleet;
  private final WorkerStarts requests;
  private final List<Runnable> steps;

  FleetAssembly(FleetPorts ports, FleetStorage storage, FleetOptions options) {
    this.ports = ports;
    this.storage = storage;
    this.options = options;
    system = ProcessRuntime.of(ports.processes());
    log = FailureLog.of(system);
    var gateway = SignalGateway.of(system);
    var budget = ports.budget();
    self = system.node();
    Membership membership = ports.membership();
    MessageCodec codec = ports.messages();
    NodeMeters meters = ports.meters();
    Part part = Part.start(system, "workers");
    loop = new ShardLoop(self, part);
    types =
        new WorkerTypes(membership, codec, meters, options.messageBytesMax(), this::onRegistered);

    // Sending to other nodes
    identity = new StoreIdentity(self, storage.database(), refusal::complete);
    links = new ShardLinks(self, ports.transport(), this::onOwnTraffic);
    names = new NameReports(system, ports.workerNames(), part, links, this::onOwnStart);
    running = new RunningWorkers(self.name(), part, links, meters, failures);
    probes = new CallProbes(self.name(), gateway, log, links::send);

    // The store and the shards
    var partitions = storage.partitions();
    memory =
        storage.database().isPresent()
            ? Optional.empty()
            : Optional.of(new MemoryStore(partitions, directory::all));
    WorkerStore rows = memory.isPresent() ? memory.get() : storage.database().orElseThrow();
    var heap = new HeapWatch();
    lanes = new StoreLanes(rows, part, storage.threads(), loop::tickSoon, heap::isShort, meters);
    client = memory.isPresent() ? new MemoryClient(memory.get(), lanes, part, meters) : lanes;
    var idLimits = new IdLimits(lanes);
    var host = new NodeHost();
    placement = new Placement(self, rows.shardsPerType(), Ring::new);
    router = new Router(self, shards, host);
    node = new ShardNode(directory, placement, shards, router, host);
    side = newSide(node);
    upgrade = storage.upgrade().map(this::newUpgrade);
    standIn = upgrade.isPresent() ? upgrade.get() : StandIn.NONE;
    store = newStoreHost();
    BooleanSupplier isDrained = () -> node.isEmpty() && membership.self().metadata().leaving();
    var outage = new OutageWatch(store, side, shards, isDrained, loop);
    var freeze =
        new Freeze(side, shards, node::hasPendingRequests, links, membership, identity.id());
    holds = new ImportHolds(directory);
    var limits =
        new NodeLimits(side, freeze, store, idLimits, outage, new RowLimits(heap::bytesMax));

    // Messages to workers
    addresses =
        new ShardAddresses(
            directory, placement, shards, types, names.table, ports.names(), standIn);
    obstacles = new Obstacles(self, directory, placement, side, types, membership, outage, standIn);
    checks = new StartChecks(addresses, running, types, idLimits, obstacles, holds);
    var envelopes =
        new Envelopes(
            system,
            gateway,
            budget,
            names.table,
            codec.types(),
            router,
            shards,
            links,
            probes,
            part.timers(),
            standIn);
    var locator = new WorkerLocator(system, names.table, envelopes, router, links, part);
    var meter = new CallerMeter(system, types, directory, meters);
    var calls = new RoutedCalls(system, envelopes, codec, meter, part);
    var casts = new RoutedCasts(system, envelopes, types, locator, checks);
    var services =
        new NodeWorkerContext.Services(
            this::fleet,
            ports.names(),
            ports.topics(),
            types,
            ports.provided(),
            ports.clock(),
            meters,
            codec.warnings());
    jobs =
        new Jobs(
            new JobPorts(
                system,
                log,
                placement,
                side,
                loop,
                lanes,
                envelopes,
                addresses,
                services,
                limits::canStore,
                () -> store.refuseGrowth().isPresent(),
                this::seesAllWorkers));
    var audit = new StoreAudit(lanes, placement, types, storage.database());
    mailTransport =
        new MailTransport(system, budget, envelopes, addresses, loop, store, jobs::onDeleting);
    topics = new StoredTopics(loop, lanes, mailTransport, budget);
    var alarms =
        new Alarms(
            new Alarms.Ports(
                placement,
                shards,
                loop,
                lanes,
                links,
                mailTransport,
                ports.clock(),
                system.timers(),
                heap));
    starts =
        new Declarations(
            node.declared(),
            router,
            side,
            loop,
            lanes,
            names,
            checks,
            limits,
            standIn,
            options.startTimeout());

    // Events of the cluster
    members = new MemberWatch(membership, node, loop, names, running);
    // With the memory store, the upgrade looks for the seeds.
    var seeds = new SeedSearch(memory.isEmpty() && options.hasSeeds(), loop.nowNanos());
    peers = new StorePeers(identity, links, freeze, members, standIn, side, membership, seeds);
    var standing = new StandingWatch(side, membership, loop);
    var drain =
        new ShardDrain(
            shards,
            node::isEmpty,
            node::abandon,
            loop,
            members,
            running,
            store,
            standIn,
            jobs,
            options.drainTimeout());
    traffic =
        new TrafficReceiver(
            side,
            node::onMessage,
            loop,
            envelopes,
            names,
            starts,
            addresses,
            freeze,
            alarms::onDue);
    frames =
        new FrameReceiver(
            traffic, peers, probes, failures, standIn, this::onOldFrame, running::onFrameRefused);

    // The processes of workers
    var handlers = new HandlerWatch(loop.nowNanos());
    processes =
        new WorkerProcess.Shared(
            system,
            gateway,
            log,
            ports.publications(),
            newActivationPorts(limits),
            envelopes,
            probes,
            handlers,
            heap,
            options.messageBytesMax(),
            services);

    // Requests of programs
    var once = new OnceCalls(system, codec.types(), ports.clock(), false);
    var refs =
        new WorkerRefs(types, directory, addresses, ports.names(), once, calls, casts, locator);
    var reader = new StoreReader(self.name(), store, outage, standIn);
    var stored = new StoredWorkers(reader, directory, placement, addresses, names.table, standIn);
    var search = new WorkerSearch(reader, directory);
    requests =
        new WorkerStarts(
            system,
            types,
            addresses,
            placement,
            names.table,
            stored,
            locator,
            starts,
            limits,
            lanes,
            standIn,
            options.startTimeout());

    // Requests of operators
    var kept = new StoredKeptStates(reader, types, freeze, standIn);
    var inspector =
        new WorkerInspector(reader, lanes, self.name(), directory, placement, types, mailTransport);
    var exports =
        new ExportAccess(
            store,
            side,
            placement,
            shards,
            node.declared(),
            node::hasPendingRequests,
            loop,
            freeze,
            holds,
            types,
            membership,
            name -> requests.delete(name, ShardEnvelope.Kind.PURGE));
    var admin =
        new FleetAdmin(
            kept,
            inspector,
            failures,
            codec.warnings(),
            standIn,
            refusal.copy(),
            exports,
            audit,
            jobs,
            store,
            freeze,
            side,
            standing);

    // What the loop does in each tick, in this order
    BooleanSupplier mayJoin = () -> !refusal.isDone() && !standIn.isActive();
    steps =
        List.of(
            ShardLoop.onlyIf(mayJoin, () -> peers.tick(loop.nowNanos())),
            store::tick,
            () -> loop.hurryIf(node.tick()),
            () -> loop.hurryIf(names.tick()),
            () -> handlers.tick(loop.nowNanos()),
            drain::tick,
            freeze::tick,
            outage::tick,
            standing::tick,
            ShardLoop.onlyIf(limits::canStore, () -> alarms.tick(types)),
            ShardLoop.onlyIf(limits::canStore, () -> audit.tick(loop.nowNanos())),
            jobs::tick,
            () -> heap.relieve(system, alarms::withoutTurn, partitions.localBytes()));

    // The API
    var shutdown =
        new FleetShutdown(
            system,
            Part.supervisor(system),
            part,
            once,
            store,
            drain,
            standIn,
            lanes,
            router,
            calls,
            shards,
            new AtomicBoolean());
    var counters = new FleetCounters(part, running, node, shards, shutdown::hasBegun);
    fleet =
        new NodeFleet(
            ports.topics(),
            types,
            jobs,
            refs,
            requests,
            stored,
            search,
            drain,
            counters,
            shutdown,
            admin);
  }

  private ActivationPorts newActivationPorts(NodeLimits limits) {
    var clocks =
        new ActivationPorts.Clocks(
            ports.clock(),
            system.ticker(),
            system.timers(),
            loop::nowNanos,
            loop.part().timers(),
            ShardLoop::nowMicros);
    return new ActivationPorts(
        ports.messages(),
        ports.messages().warnings(),
        clocks,
        limits,
        mailTransport,
        new ActivationReports(names, running, links::announce, log));
  }

  private WorkingSide newSide(WorkingSide.Host host) {
    var tenure = ports.quorum();
    if (memory.isEmpty()) {
      var gossip = new SideGossip(ports.membership(), ports.network(), identity);
      return new DatabaseSide(
          host, storage.database().orElseThrow()::nodes, lanes, gossip, tenure.voters());
    }
    return tenure.isEnabled()
        ? new QuorumSide(host, memory.get()::side, new TenureVoters(tenure))
        : new MemorySide(host, memory.get()::side);
  }

  private Upgrade newUpgrade(Upgrade.Setup from) {
    var host =
        new UpgradeHost(
            directory,
            router,
            node::onMessage,
            loop,
            ports.transport(),
            ports.names(),
            memory.orElseThrow(),
            types,
            request -> starts.perform(request),
            refusal::complete);
    var created = new Upgrade(from, host);
    storage.partitions().holdWhile(created::isStoreHeld);
    return created;
  }

  private StoreHost newStoreHost() {
    if (memory.isEmpty()) {
      return new DatabaseHost(
          storage.database().orElseThrow(), lanes, side, node::onGoneBack, loop);
    }
    var file = options.dataDirectory().map(it -> new WorkersFile(it, self.name(), this::isOldId));
    return new MemoryHost(
        memory.get(),
        lanes,
        directory,
        shards,
        node.declared(),
        loop,
        file,
        standIn,
        state -> requests.wakeToMerge(state),
        new StoreUse(
            () -> !types.aliases().isEmpty() || !placement.types().isEmpty(),
            () -> names.table.names().findAny().isPresent()));
  }

  NodeFleet start() {
    loop.start(steps, node::reviewAll);
    // Otherwise the first workers that move here would wait while its codec is built.
    loop.execute(() -> Reflection.initialize(Mail.class));

    ports.transport().onFrames(Feature.FLEET, frames::onFrame);
    ports.transport().onLinks(Transport.LinkListener.of(peers::onLinkUp, peers::onLinkDown));
    ports.publications().listen(topics::onPublished);
    store.start();
    upgrade.ifPresent(Upgrade::start);
    if (side instanceof QuorumSide) {
      var _ = ports.quorum().onChange(() -> loop.execute(() -> {}));
    }
    ports.membership().subscribe(event -> loop.execute(() -> members.onMember(event.member())));
    var sick = SickNodes.of(system);
    sick.onChange(() -> loop.execute(() -> node.onAside(sick.aside())));
    ports.beforeMonitors().subscribe(members::beforeMonitors);
    var _ = ports.names().watchAll((NameEvent.Listener & Inline) this::onName);
    loop.execute(
        () -> {
          members.onMember(ports.membership().self());
          node.onAside(sick.aside());
          node.setTypes(types.runnable());
        });
    return fleet;
  }

  private boolean seesAllWorkers() {
    return store instanceof MemoryHost host
        ? host.status().filter(it -> it.lostPercent() == 0).isPresent()
        : side.seesAllWorkers();
  }

  // Calls from a part to those above it

  private NodeFleet fleet() {
    return fleet;
  }

  private void onRegistered(WorkerType<?, ?, ?> type) {
    topics.onRegistered(type);
    loop.execute(() -> node.setTypes(types.runnable()));
  }

  private void onOwnTraffic(ShardTraffic notice) {
    traffic.onTraffic(self, notice);
  }

  private void onOwnStart(ShardTraffic.FirstStart start) {
    starts.onFirstStart(self, start);
  }

  private void onOldFrame(NodeId from, ByteString payload) throws WireException {
    DesiredMessage message = DesiredWire.decode(payload);
    upgrade.ifPresentOrElse(it -> it.onMessage(from, message), () -> peers.onStore(from, ""));
  }

  private boolean isOldId(String type, ProcessName name, ByteString args) {
    return upgrade.filter(it -> it.workers.isId(type, name, args)).isPresent();
  }

  /** Runs on the thread of the names. */
  private void onName(NameEvent event) {
    ProcessName name = event.name();
    if (event instanceof NameEvent.Unregistered) {
      return;
    }
    failures.onRunning(name);
    addresses
        .activationOf(name)
        .filter(_ -> addresses.otherOwner(name).isPresent())
        .ifPresent(activation -> activation.requestStop(Ending.of(NAME_TAKEN)));
  }

  /** The ports of the shards and the router. */
  private final class NodeHost implements ShardEnvironment, Router.Host {
    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public long nowNanos() {
      return loop.nowNanos();
    }

    @Override
    public long nowMicros() {
      return ShardLoop.nowMicros();
    }

    @Override
    public StoreClient store() {
      return client;
    }

    @Override
    public List<Ownership> readHeaders(WorkerStore from) throws StoreException {
      return holds.readHeaders(from);
    }

    @Override
    public WorkingSide side() {
      return side;
    }

    @Override
    public boolean isRebalancing() {
      return store.isRebalancing();
    }

    @Override
    public boolean isNeeded(ShardId shard) {
      return jobs.awaitsAttemptIn(shard);
    }

    @Override
    public String obstacle(ShardId shard) {
      return obstacles.of(shard);
    }

    @Override
    public Optional<String> refusal(ProcessName worker) {
      return checks.refusal(worker);
    }

    @Override
    public Type type(String alias) {
      WorkerType<?, ?, ?> type = requireNonNull(types.get(alias));
      return new Type(type.isPerId(), type.durability().holdsAnswers(), type.isMovable());
    }

    @Override
    public boolean hasRoomFor(int workers) {
      return system.stats().processes() + workers < options.processesMax();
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
    public void onMoveEnded(Moving move, Optional<String> failure) {
      running.onMoveEnded(move, failure);
    }

    @Override
    public void onShutDown(int workers) {
      running.onShutDown(workers);
    }

    @Override
    public LoopPort spawn(Activation worker) {
      return WorkerProcess.start(
          processes, worker, requireNonNull(types.get(worker.ownership().type())));
    }

    @Override
    public boolean isAwaited(Pid process) {
      return probes.isAwaited(process);
    }

    @Override
    public void keep(Ownership ownership, Kept state) {
      loop.execute(() -> node.keep(ownership, state, () -> links.announceKept(state.name())));
    }

    @Override
    public void onChanged(Shard shard) {
      loop.execute(() -> node.onChanged(shard));
    }

    @Override
    public boolean sendMarker(Ownership ownership) {
      return send(ownership.owner().orElseThrow(), new ShardTraffic.Marker(ownership, false))
          instanceof Sent.Queued;
    }

    @Override
    public void onHolding(ShardId shard) {
      loop.execute(() -> node.onHolding(shard));
    }
  }
}
