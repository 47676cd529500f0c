package io.roster.node.fleet.internal;

import com.google.common.reflect.Reflection;
import io.roster.core.machine.Part;
import io.roster.net.internal.call.OnceCalls;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.query.StoreAudit;
import io.roster.node.fleet.internal.query.StoreReader;
import io.roster.node.fleet.internal.query.StoredKeptStates;
import io.roster.node.fleet.internal.query.StoredWorkers;
import io.roster.node.fleet.internal.query.WorkerInspector;
import io.roster.node.fleet.internal.query.WorkerSearch;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Creates the layers of a fleet from the bottom up, and puts the API on top. A part that calls one
 * above it gets a port or a method of this class.
 */
final class FleetAssembly {

  final WorkerStarts requests;
  private final FleetStorage storage;
  private final ShardAssembly base;
  private final DeliveryAssembly delivery;
  private final EventAssembly events;
  private final StoreAudit audit;
  private final NodeFleet fleet;

  FleetAssembly(FleetPorts ports, FleetStorage storage, FleetOptions options) {
    this.storage = storage;
    base = new ShardAssembly(ports, storage, options, this);
    delivery = new DeliveryAssembly(base, this::fleet);
    events = new EventAssembly(base, delivery);
    audit = new StoreAudit(base.lanes, base.placement, base.types, storage.database());

    // Requests of programs
    var once = new OnceCalls(base.system, ports.messages().types(), ports.clock(), false);
    var refs =
        new WorkerRefs(
            base.types,
            base.directory,
            delivery.addresses,
            ports.names(),
            once,
            delivery.calls,
            delivery.casts,
            delivery.locator);
    var reader = new StoreReader(base.self.name(), base.store, base.outage, base.standIn);
    var stored =
        new StoredWorkers(
            reader,
            base.directory,
            base.placement,
            delivery.addresses,
            base.names.table,
            base.standIn);
    var search = new WorkerSearch(reader, base.directory);
    requests =
        new WorkerStarts(
            base.system,
            base.types,
            delivery.addresses,
            base.placement,
            base.names.table,
            stored,
            delivery.locator,
            delivery.starts,
            base.limits,
            base.lanes,
            base.standIn,
            options.startTimeout());

    // The API
    var shutdown =
        new FleetShutdown(
            base.system,
            Part.supervisor(base.system),
            base.part,
            once,
            base.store,
            events.drain,
            base.standIn,
            base.lanes,
            base.router,
            delivery.calls,
            base.shards,
            new AtomicBoolean());
    var counters =
        new FleetCounters(base.part, base.running, base.node, base.shards, shutdown::hasBegun);
    fleet =
        new NodeFleet(
            ports.topics(),
            base.types,
            delivery.jobs,
            refs,
            requests,
            stored,
            search,
            events.drain,
            counters,
            shutdown,
            newAdmin(reader));
  }

  private FleetAdmin newAdmin(StoreReader reader) {
    var kept = new StoredKeptStates(reader, base.types, base.freeze, base.standIn);
    var inspector =
        new WorkerInspector(
            reader,
            base.lanes,
            base.self.name(),
            base.directory,
            base.placement,
            base.types,
            delivery.mailTransport);
    var exports =
        new ExportAccess(
            base.store,
            base.side,
            base.placement,
            base.shards,
            base.node.declared(),
            base.node::hasPendingRequests,
            base.loop,
            base.freeze,
            base.holds,
            base.types,
            base.ports.membership(),
            name -> requests.delete(name, ShardEnvelope.Kind.PURGE));
    return new FleetAdmin(
        kept,
        inspector,
        base.failures,
        base.ports.messages().warnings(),
        base.standIn,
        base.refusal.copy(),
        exports,
        audit,
        delivery.jobs,
        base.store,
        base.freeze,
        base.side,
        events.standing);
  }

  /** What the loop does in each tick, in this order. */
  private List<Runnable> steps() {
    var loop = base.loop;
    BooleanSupplier mayJoin = () -> !base.refusal.isDone() && !base.standIn.isActive();
    return List.of(
        ShardLoop.onlyIf(mayJoin, () -> events.peers.tick(loop.nowNanos())),
        base.store::tick,
        () -> loop.hurryIf(base.node.tick()),
        () -> loop.hurryIf(base.names.tick()),
        () -> delivery.handlers.tick(loop.nowNanos()),
        events.drain::tick,
        base.freeze::tick,
        base.outage::tick,
        events.standing::tick,
        ShardLoop.onlyIf(base.limits::canStore, () -> delivery.alarms.tick(base.types)),
        ShardLoop.onlyIf(base.limits::canStore, () -> audit.tick(loop.nowNanos())),
        delivery.jobs::tick,
        () ->
            base.heap.relieve(
                base.system, delivery.alarms::withoutTurn, storage.partitions().localBytes()));
  }

  NodeFleet start() {
    base.loop.start(steps(), base.node::reviewAll);
    // Otherwise the first workers that move here would wait while its codec is built.
    base.loop.execute(() -> Reflection.initialize(Mail.class));

    events.start();
    return fleet;
  }

  // Calls from a part to those above it

  private NodeFleet fleet() {
    return fleet;
  }

  DeliveryAssembly delivery() {
    return delivery;
  }

  void onRegistered(WorkerType<?, ?, ?> type) {
    delivery.topics.onRegistered(type);
    base.loop.execute(() -> base.node.setTypes(base.types.runnable()));
  }

  void onOwnTraffic(ShardTraffic notice) {
    events.traffic.onTraffic(base.self, notice);
  }

  void onOwnStart(ShardTraffic.FirstStart start) {
    delivery.starts.onFirstStart(base.self, start);
  }
}
