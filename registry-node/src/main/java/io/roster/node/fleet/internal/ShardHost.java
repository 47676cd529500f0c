package io.roster.node.fleet.internal;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.LoopPort;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.process.WorkerProcess;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.shard.ShardEnvironment;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The ports of the shards and the router. */
record ShardHost(ShardAssembly base, Supplier<DeliveryAssembly> delivery)
    implements ShardEnvironment, Router.Host {
  @Override
  public NodeId self() {
    return base.self;
  }

  @Override
  public long nowNanos() {
    return base.loop.nowNanos();
  }

  @Override
  public long nowMicros() {
    return ShardLoop.nowMicros();
  }

  @Override
  public StoreClient store() {
    return base.client;
  }

  @Override
  public boolean isStoreStarted() {
    return base.memory.isEmpty() || base.partitions.demand().isStarted();
  }

  @Override
  public List<Ownership> readHeaders(WorkerStore from) throws StoreException {
    return base.freeze.extractFrom(base.holds.readHeaders(from));
  }

  @Override
  public WorkingSide side() {
    return base.side;
  }

  @Override
  public boolean isRebalancing() {
    return base.store.isRebalancing();
  }

  @Override
  public boolean isNeeded(ShardId shard) {
    return delivery.get().jobs.awaitsAttemptIn(shard);
  }

  @Override
  public String obstacle(ShardId shard) {
    return delivery.get().obstacles.of(shard);
  }

  @Override
  public Optional<String> refusal(ProcessName worker) {
    return delivery.get().checks.refusal(worker);
  }

  @Override
  public Type type(String alias) {
    WorkerType<?, ?, ?> type = requireNonNull(base.types.get(alias));
    return new Type(type.isPerId(), type.durability().holdsAnswers(), type.isMovable());
  }

  @Override
  public boolean hasEras(NodeId node) {
    return node.equals(base.self)
        || base.ports
            .membership()
            .member(node.name())
            .filter(it -> it.id().equals(node))
            .filter(it -> ClusterFeature.STORE_ERAS.isIn(it.metadata().protocols().newest()))
            .isPresent();
  }

  @Override
  public boolean hasRoomFor(int workers) {
    return base.system.stats().processes() + workers < base.options.processesMax();
  }

  @Override
  public Set<NodeId> peers() {
    return base.links.peers;
  }

  @Override
  public Sent send(NodeId to, ShardTraffic traffic) {
    return base.links.send(to, traffic);
  }

  @Override
  public void onMoveEnded(Moving move, Optional<String> failure) {
    base.running.onMoveEnded(move, failure);
  }

  @Override
  public void onShutDown(int workers) {
    base.running.onShutDown(workers);
  }

  @Override
  public LoopPort spawn(Activation worker) {
    return WorkerProcess.start(
        delivery.get().processes,
        worker,
        requireNonNull(base.types.get(worker.ownership().type())));
  }

  @Override
  public boolean isAwaited(Pid process) {
    return base.probes.isAwaited(process);
  }

  @Override
  public void keep(Ownership ownership, Kept state) {
    base.loop.execute(
        () -> base.node.keep(ownership, state, () -> base.links.announceKept(state.name())));
  }

  @Override
  public void onChanged(Shard shard) {
    base.loop.execute(() -> base.node.onChanged(shard));
  }

  @Override
  public void onNewerState(ShardId shard, int version) {
    base.loop.execute(() -> base.node.onNewerState(shard, version));
  }

  @Override
  public boolean sendMarker(Ownership ownership) {
    return send(ownership.owner().orElseThrow(), new ShardTraffic.Marker(ownership, false))
        instanceof Sent.Queued;
  }

  @Override
  public void onHolding(ShardId shard) {
    base.loop.execute(() -> base.node.onHolding(shard));
  }
}
