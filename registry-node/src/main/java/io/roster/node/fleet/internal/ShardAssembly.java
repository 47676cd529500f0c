package io.roster.node.fleet.internal;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.internal.report.FailureLog;
import io.roster.core.machine.Part;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Lane;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.GuestLane;
import io.roster.node.fleet.internal.host.ShardLinks;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.cluster.SideGossip;
import io.roster.node.fleet.internal.host.cluster.StoreIdentity;
import io.roster.node.fleet.internal.host.cluster.TenureVoters;
import io.roster.node.fleet.internal.host.limit.Freeze;
import io.roster.node.fleet.internal.host.limit.HeapWatch;
import io.roster.node.fleet.internal.host.limit.IdLimits;
import io.roster.node.fleet.internal.host.limit.ImportHolds;
import io.roster.node.fleet.internal.host.limit.NodeLimits;
import io.roster.node.fleet.internal.host.limit.RowLimits;
import io.roster.node.fleet.internal.host.report.NameReports;
import io.roster.node.fleet.internal.host.report.RunningWorkers;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.fleet.internal.host.routing.CallProbes;
import io.roster.node.fleet.internal.host.storage.ConversionMarker;
import io.roster.node.fleet.internal.host.storage.DatabaseHost;
import io.roster.node.fleet.internal.host.storage.MemoryClient;
import io.roster.node.fleet.internal.host.storage.MemoryHost;
import io.roster.node.fleet.internal.host.storage.OutageWatch;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.host.storage.StoreUse;
import io.roster.node.fleet.internal.memory.GuestPartitions;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.memory.WorkersFile;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.Ring;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.side.DatabaseSide;
import io.roster.node.fleet.internal.side.MajoritySide;
import io.roster.node.fleet.internal.side.MemorySide;
import io.roster.node.fleet.internal.side.SeedSearch;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.LastWriteFile;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.quorum.internal.Majority;
import io.roster.worker.WorkerType;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Creates the lowest parts of a fleet. Only here are the store and the side chosen. */
final class ShardAssembly {

  final FleetPorts ports;
  final FleetStorage storage;
  final FleetOptions options;
  final ProcessRuntime system;
  final FailureLog log;
  final NodeId self;
  final Part part;
  final ShardLoop loop;
  final WorkerTypes types;
  final StoreIdentity identity;
  final ShardLinks links;
  final NameReports names;
  final RunningWorkers running;
  final CallProbes probes;
  final GuestLane guestLane;
  final GuestPartitions partitions;
  final Optional<MemoryStore> memory;
  final HeapWatch heap;
  final StoreLanes lanes;
  final StoreClient client;
  final IdLimits idLimits;
  final Placement placement;
  final Router router;
  final ShardNode node;
  final WorkingSide side;
  final ConversionMarker conversion;
  final StoreHost store;
  final OutageWatch outage;
  final Freeze freeze;
  final ImportHolds holds;
  final NodeLimits limits;
  final WorkerFailures failures = new WorkerFailures();
  final Directory directory = new Directory();
  final LocalShards shards = new LocalShards();

  /** Completes if this node must stop, because it does not fit its cluster. */
  final CompletableFuture<String> refusal = new CompletableFuture<>();

  /** Only for callbacks, because its other parts do not exist yet. */
  private final FleetAssembly above;

  ShardAssembly(FleetPorts ports, FleetStorage storage, FleetOptions options, FleetAssembly above) {
    this.ports = ports;
    this.storage = storage;
    this.options = options;
    this.above = above;
    system = ProcessRuntime.of(ports.processes());
    log = ProcessRuntime.of(system).failures;

    self = system.node();
    Membership membership = ports.membership();

    NodeMeters meters = ports.meters();
    part = Part.start(system, "workers");
    loop = new ShardLoop(self, part);
    types =
        new WorkerTypes(
            membership, ports.messages(), meters, options.messageBytesMax(), above::onRegistered);

    // Sending to other nodes
    identity = new StoreIdentity(self, storage.database(), refusal::complete);
    links = new ShardLinks(self, ports.transport(), above::onOwnTraffic);
    guestLane = new GuestLane((to, traffic) -> links.offer(to, Lane.data(0), traffic));
    names = new NameReports(system, ports.workerNames(), part, links, above::onOwnStart);
    running = new RunningWorkers(self.name(), part, links, meters, failures);
    probes = new CallProbes(self.name(), SignalGateway.of(system), log, links::send);

    // The store and the shards
    partitions =
        new GuestPartitions(storage.partitions(), new GuestHost(this, SickNodes.of(system)));

    memory =
        storage.database().isPresent()
            ? Optional.empty()
            : Optional.of(new MemoryStore(partitions, directory::all));
    WorkerStore rows = memory.isPresent() ? memory.get() : storage.database().orElseThrow();
    heap = new HeapWatch();
    lanes = new StoreLanes(rows, part, storage.threads(), loop::tickSoon, heap::isShort, meters);
    client = memory.isPresent() ? new MemoryClient(memory.get(), lanes, part, meters) : lanes;
    idLimits = new IdLimits(lanes);
    var host = new ShardHost(this, () -> above.delivery);
    placement = new Placement(self, rows.shardsPerType(), Ring::new);
    router = new Router(self, shards, host);
    node = new ShardNode(directory, placement, shards, router, host);
    side = newSide(node);
    conversion = new ConversionMarker(self, storage.conversionMarker(), refusal::complete);
    store = newStoreHost();
    BooleanSupplier isDrained = () -> node.isEmpty() && membership.self().metadata().leaving();
    outage = new OutageWatch(store, side, shards, isDrained, loop);
    BooleanSupplier isUnsettled = () -> node.hasPendingRequests() || partitions.awaitsGuest();
    freeze = new Freeze(side, shards, isUnsettled, links, membership, identity.id());
    holds = new ImportHolds(directory);
    limits = new NodeLimits(side, freeze, store, idLimits, outage, new RowLimits(heap::bytesMax));
  }

  private WorkingSide newSide(WorkingSide.Host host) {
    var tenure = ports.quorum();
    if (memory.isEmpty()) {
      var gossip = new SideGossip(ports.membership(), ports.network(), identity);
      return new DatabaseSide(
          host, storage.database().orElseThrow()::nodes, lanes, gossip, tenure.voters());
    }
    Supplier<NodeTable.Side> ofStore =
        () -> memory.orElseThrow().onceFound(partitions.sideWithGuests());
    var voters = new TenureVoters(Majority.of(system), tenure.isEnabled());
    var majority = new MajoritySide(host, voters, partitions::holders);
    memory.orElseThrow().census.eras.follow(majority, placement::isExclusive);
    return new MemorySide(host, ofStore, majority);
  }

  /** Runs on the part. */
  void announceTypes() {
    Set<String> runnable = types.runnable();
    node.setTypes(
        new ShardMessage.Types(
            runnable,
            Set.copyOf(Sets.filter(runnable, types::isExclusive)),
            Maps.toMap(runnable, it -> requireNonNull(types.get(it)).traits().version())));
  }

  private StoreHost newStoreHost() {
    if (memory.isEmpty()) {
      var database = storage.database().orElseThrow();
      var file = options.dataDirectory().map(it -> new LastWriteFile(it, self.name(), database));
      return new DatabaseHost(database, file, lanes, side, node::onGoneBack, loop);
    }
    var file = options.dataDirectory().map(it -> new WorkersFile(it, self.name(), this::isOldId));
    var seeds = new SeedSearch(options.hasSeeds(), loop.nowNanos());
    return new MemoryHost(
        memory.get(),
        lanes,
        directory,
        shards,
        node.declared(),
        loop,
        file,
        () -> seeds.isWaiting(ports.membership(), loop.nowNanos()),
        conversion,
        state -> above.requests.wakeToMerge(state),
        new StoreUse(
            () -> !types.aliases().isEmpty() || !placement.types().isEmpty(),
            () -> names.table.names().findAny().isPresent()));
  }

  /** Whether an entry that release 1 has saved is an id. This node may lack its type. */
  private boolean isOldId(String alias, ProcessName name, ByteString args) {
    WorkerType<?, ?, ?> type = types.get(alias);
    return type != null
        ? type.idOf(name).isPresent()
        : name.value().startsWith(alias + "/") && args.equals(types.codec().noArgs());
  }

  boolean seesAllWorkers() {
    return store instanceof MemoryHost host
        ? host.status().filter(it -> it.lostPercent() == 0).isPresent()
        : side.seesAllWorkers();
  }
}
