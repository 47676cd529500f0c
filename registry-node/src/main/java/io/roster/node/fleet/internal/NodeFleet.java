package io.roster.node.fleet.internal;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallResult;
import io.roster.node.config.internal.NoStoreException;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.cluster.ShardDrain;
import io.roster.node.fleet.internal.query.StoredWorkers;
import io.roster.node.fleet.internal.query.WorkerSearch;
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

/**
 * Implements {@link Fleet} on one node. It has no state: each method passes its request to the part
 * that does the work. {@link FleetAssembly} creates those parts. Thread-safe.
 */
public final class NodeFleet implements Fleet {

  private final FleetAssembly parts;
  private final WorkerTypes types;
  private final ShardDrain drain;

  NodeFleet(FleetAssembly parts) {
    this.parts = parts;
    types = parts.base.types;
    drain = parts.events.drain;
  }

  public static NodeFleet start(FleetPorts ports, FleetStorage storage, FleetOptions options) {
    return new FleetAssembly(ports, storage, options).start();
  }

  @Override
  public void register(WorkerType<?, ?, ?> type) {
    if (!parts.base.options.hasStore()) {
      NoStoreException.throwIfStored(List.of(type), List.of());
    }
    types.register(type);
    parts.base.store.require();
  }

  /** Lets this node start and run jobs of a type. */
  public void register(JobType<?, ?> type) {
    register(parts.delivery.jobs.add(type));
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
    return parts.refs.worker(type, id);
  }

  @Override
  public CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    return parts.refs.locate(name, gone, timeout);
  }

  @Override
  public <T> TopicSubscription subscribe(
      String topic, Class<T> type, Consumer<? super T> callback) {
    return parts.base.ports.topics().subscribe(topic, type, callback);
  }

  // Starts and stops

  @Override
  public WorkerStart start(ProcessName name, String workerType, Object args) {
    return parts.requests.start(name, workerType, args);
  }

  @Override
  public CompletableFuture<WorkerStart> startAsync(
      ProcessName name, String workerType, Object args) {
    return parts.requests.startAsync(name, workerType, args);
  }

  @Override
  public boolean stop(ProcessName name) {
    return parts.requests.stop(name);
  }

  // What there is

  @Override
  public boolean isDesired(ProcessName name) {
    return parts.stored.isDesired(name);
  }

  @Override
  public boolean exists(WorkerType<?, ?, ?> type, String id) {
    return parts.search.exists(type.alias(), types.nameOf(type, id));
  }

  @Override
  public List<String> ids(WorkerType<?, ?, ?> type, String prefix, String after, int limit) {
    return parts.search.ids(aliasWithIds(type), prefix, after, limit);
  }

  @Override
  public List<String> idsTagged(WorkerType<?, ?, ?> type, String tag, String after, int limit) {
    return parts.search.idsTagged(aliasWithIds(type), tag, after, limit);
  }

  private static String aliasWithIds(WorkerType<?, ?, ?> type) {
    checkArgument(type.isPerId(), "expected a type from WorkerType.perId, got: %s", type);
    return type.alias();
  }

  @Override
  public List<WorkerView> workers() {
    return parts.stored.all();
  }

  @Override
  public List<WorkerView> workers(String after, int limit) {
    return parts.stored.page(after, limit);
  }

  @Override
  public Optional<NodeName> placeOf(ProcessName name) {
    return parts.stored.placeOf(name);
  }

  @Override
  public long retryDeadLetters(WorkerType<?, ?, ?> type) {
    return parts.admin.sweep(type, true);
  }

  @Override
  public long discardDeadLetters(WorkerType<?, ?, ?> type) {
    return parts.admin.sweep(type, false);
  }

  @Override
  public void acceptLoss() {
    parts.admin.acceptLoss();
  }

  @Override
  public List<MoveView> moves() {
    return parts.counters.moves();
  }

  @Override
  public FleetStats stats() {
    return parts.counters.stats();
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
    parts.shutdown.run();
  }

  // For the other parts of the node

  public FleetAdmin admin() {
    return parts.admin;
  }

  public WorkerRefs refs() {
    return parts.refs;
  }

  public StoredWorkers stored() {
    return parts.stored;
  }

  public WorkerSearch search() {
    return parts.search;
  }
}
