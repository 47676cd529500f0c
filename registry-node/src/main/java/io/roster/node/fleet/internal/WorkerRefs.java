package io.roster.node.fleet.internal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.internal.call.CallerFuture;
import io.roster.net.internal.call.DrilledRef;
import io.roster.net.internal.call.OnceCalls;
import io.roster.net.internal.entry.WorkerRoute;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.routing.RoutedCalls;
import io.roster.node.fleet.internal.host.routing.RoutedCasts;
import io.roster.node.fleet.internal.host.routing.RoutedRef;
import io.roster.node.fleet.internal.host.routing.ShardAddresses;
import io.roster.node.fleet.internal.host.routing.WorkerLocator;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.names.GlobalNames;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Turns an id or a name into a reference, a route or a pid. Thread-safe. */
public record WorkerRefs(
    WorkerTypes types,
    Directory directory,
    ShardAddresses addresses,
    GlobalNames names,
    OnceCalls once,
    RoutedCalls calls,
    RoutedCasts casts,
    WorkerLocator locator) {

  <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id) {
    return DrilledRef.of(
        type.traits().isExactlyOnce() ? once.wrap(plainRef(type, id)) : plainRef(type, id));
  }

  private <M> WorkerRef<M> plainRef(WorkerType<?, ?, ?> type, String id) {
    ProcessName name = types.nameOf(type, id);
    return type.isPerId()
        ? routed(addresses.shardOf(type.alias(), name), name, "")
        : routed(ShardId.declared(name), name, type.alias());
  }

  private <M> RoutedRef<M> routed(ShardId shard, ProcessName name, String type) {
    return new RoutedRef<>(new Envelopes.Address(shard, name, type), calls, casts, locator);
  }

  /** Empty if the name is not a worker's, or another process has it. */
  private <M> Optional<RoutedRef<M>> routed(ProcessName name) {
    return addresses
        .shardOf(name)
        .filter(_ -> addresses.otherOwner(name).isEmpty())
        .map(shard -> routed(shard, name, ""));
  }

  /** A reference to any owner of a global name. It waits if the name is a worker's. */
  public <M> WorkerRef<M> ref(ProcessName name) {
    Optional<RoutedRef<M>> worker = routed(name);
    return worker.isPresent()
        ? DrilledRef.of(worker.get())
        : new OwnerRef<>(name.value(), names.ref(name.value()));
  }

  /** Empty unless {@link #ref} leads to a worker whose type this node has. */
  public Optional<WorkerType<?, ?, ?>> typeOf(ProcessName name) {
    return routed(name).flatMap(worker -> directory.typeOf(worker.to().shard())).map(types::get);
  }

  /** See {@code NameResolver.route}. */
  public Optional<WorkerRoute> route(ProcessName name, String workerType) {
    return workerType.isEmpty()
        ? routed(name).map(WorkerRoute.class::cast)
        : Optional.of(routed(ShardId.declared(name), name, workerType));
  }

  public CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    Optional<RoutedRef<Object>> worker = routed(name);
    if (worker.isPresent()) {
      return outsideLocks(locator.locate(worker.get().to(), gone, timeout));
    }
    Optional<Pid> owner = names.whereis(name);
    return CompletableFuture.completedFuture(
        owner.isEmpty() || owner.equals(gone)
            ? CallResult.failed(new CallFailure.NoSuchName(name))
            : new CallResult.Replied<>(owner.get()));
  }

  /** Like {@link #locate}, but fails unless the name is declared with this type. */
  public CompletableFuture<CallResult<Pid>> locateDeclared(
      ProcessName name, String workerType, Optional<Pid> gone, Duration timeout) {
    var to = new Envelopes.Address(ShardId.declared(name), name, workerType);
    return outsideLocks(locator.locate(to, gone, timeout));
  }

  /** Like {@code Fleet.isDesired}, but any id counts. */
  public boolean isWorker(ProcessName name) {
    return addresses.shardOf(name).isPresent();
  }

  /** A wake is answered under the lock of its shard, where no code of a program may run. */
  static <T> CompletableFuture<T> outsideLocks(CompletableFuture<T> woken) {
    if (woken.isDone()) {
      return woken;
    }
    var result = new CallerFuture<T>();
    var _ = woken.thenAccept(value -> result.complete(() -> value));
    return result.cancelling(() -> woken.cancel(false));
  }
}
