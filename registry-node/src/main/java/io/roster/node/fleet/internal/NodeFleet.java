package io.roster.node.fleet.internal;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallResult;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.cluster.ShardDrain;
import io.roster.node.fleet.internal.host.job.Jobs;
import io.roster.node.fleet.internal.query.StoredWorkers;
import io.roster.node.fleet.internal.query.WorkerSearch;
import io.roster.node.groups.Topics;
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

  private final Topics topics;
  private final WorkerTypes types;
  private final Jobs jobs;
  private final WorkerRefs refs;
  private final WorkerStarts starts;
  private final StoredWorkers stored;
  private final WorkerSearch search;
  private final ShardDrain drain;
  private final FleetCounters counters;
  private final FleetShutdown shutdown;
  private final FleetAdmin admin;

  NodeFleet(
      Topics topics,
      WorkerTypes types,
      Jobs jobs,
      WorkerRefs refs,
      WorkerStarts starts,
      StoredWorkers stored,
      WorkerSearch search,
      ShardDrain drain,
      FleetCounters counters,
      FleetShutdown shutdown,
      FleetAdmin admin) {
    this.topics = topics;
    this.types = types;
    this.jobs = jobs;
    this.refs = refs;
    this.starts = starts;
    this.stored = stored;
    this.search = search;
    this.drain = drain;
    this.counters = counters;
    this.shutdown = shutdown;
    this.admin = admin;
  }

  public static NodeFleet start(FleetPorts ports, FleetStorage storage, FleetOptions options) {
    return new FleetAssembly(ports, storage, options).start();
  }

  @Override
  public void register(WorkerType<?, ?, ?> type) {
    types.register(type);
  }

  /** Lets this node start and run jobs of a type. */
  public void register(JobType<?, ?> type) {
    register(jobs.add(type));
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
    return refs.worker(type, id);
  }

  @Override
  public CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    return refs.locate(name, gone, timeout);
  }

  @Override
  public <T> TopicSubscription subscribe(
      String topic, Class<T> type, Consumer<? super T> callback) {
    return topics.subscribe(topic, type, callback);
  }

  // Starts and stops

  @Override
  public WorkerStart start(ProcessName name, String workerType, Object args) {
    return starts.start(name, workerType, args);
  }

  @Override
  public CompletableFuture<WorkerStart> startAsync(
      ProcessName name, String workerType, Object args) {
    return starts.startAsync(name, workerType, args);
  }

  @Override
  public boolean stop(ProcessName name) {
    return starts.stop(name);
  }

  // What there is

  @Override
  public boolean isDesired(ProcessName name) {
    return stored.isDesired(name);
  }

  @Override
  public boolean exists(WorkerType<?, ?, ?> type, String id) {
    return search.exists(type.alias(), types.nameOf(type, id));
  }

  @Override
  public List<String> ids(WorkerType<?, ?, ?> type, String prefix, String after, int limit) {
    return search.ids(aliasWithIds(type), prefix, after, limit);
  }

  @Override
  public List<String> idsTagged(WorkerType<?, ?, ?> type, String tag, String after, int limit) {
    return search.idsTagged(aliasWithIds(type), tag, after, limit);
  }

  private static String aliasWithIds(WorkerType<?, ?, ?> type) {
    checkArgument(type.isPerId(), "expected a type from WorkerType.perId, got: %s", type);
    return type.alias();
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
  public Optional<NodeName> placeOf(ProcessName name) {
    return stored.placeOf(name);
  }

  @Override
  public long retryDeadLetters(WorkerType<?, ?, ?> type) {
    return admin.sweep(type, true);
  }

  @Override
  public long discardDeadLetters(WorkerType<?, ?, ?> type) {
    return admin.sweep(type, false);
  }

  @Override
  public List<MoveView> moves() {
    return counters.moves();
  }

  @Override
  public FleetStats stats() {
    return counters.stats();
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
    shutdown.run();
  }

  // For the other parts of the node

  public FleetAdmin admin() {
    return admin;
  }

  public WorkerRefs refs() {
    return refs;
  }

  public StoredWorkers stored() {
    return stored;
  }

  public WorkerSearch search() {
    return search;
  }
}
