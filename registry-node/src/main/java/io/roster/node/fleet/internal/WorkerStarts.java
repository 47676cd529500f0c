package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.Waits;
import io.roster.node.common.internal.Words;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.cluster.Declarations;
import io.roster.node.fleet.internal.host.limit.NodeLimits;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.routing.ShardAddresses;
import io.roster.node.fleet.internal.host.routing.WorkerLocator;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.query.StoredWorkers;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.standin.FleetRequest;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Starts and deletes workers on request: a declared worker through {@link Declarations}, and an id
 * with a message to it. Thread-safe.
 */
record WorkerStarts(
    ProcessRuntime system,
    WorkerTypes types,
    ShardAddresses addresses,
    Placement placement,
    WorkerNames names,
    StoredWorkers stored,
    WorkerLocator locator,
    Declarations declarations,
    NodeLimits limits,
    StoreLanes lanes,
    StandIn standIn,
    Duration startTimeout) {

  private static final Duration MERGE_WAKE_TIMEOUT = Duration.ofSeconds(10);

  WorkerStart start(ProcessName name, String workerType, Object args) {
    var noReply = new WorkerStart.Pending("interrupted, or this node did not reply");
    CompletableFuture<WorkerStart> result = startAsync(name, workerType, args);
    result.complete(Waits.await(result, startTimeout.multipliedBy(2), noReply));
    return result.join();
  }

  CompletableFuture<WorkerStart> startAsync(ProcessName name, String workerType, Object args) {
    var result = new CompletableFuture<WorkerStart>();
    var type = types.get(workerType);
    if (type == null) {
      result.complete(new WorkerStart.UnknownType(workerType, Set.copyOf(types.aliases())));
      return result;
    }
    try {
      ByteString encoded = types.encodeArgs(type, args);
      system.onEffect();
      if (type.idOf(name).isPresent()) {
        startId(type, name, result);
      } else {
        declarations.submit(new FleetRequest.Start(name, workerType, encoded, result));
      }
    } catch (CodecException | RuntimeException e) {
      result.complete(new WorkerStart.BadArguments(String.valueOf(e)));
    }
    return result;
  }

  private void startId(
      WorkerType<?, ?, ?> type, ProcessName name, CompletableFuture<WorkerStart> result) {
    var worker = new Envelopes.Address(addresses.shardOf(type.alias(), name), name, "");
    var _ =
        standIn
            .listing()
            .map(it -> CompletableFuture.completedFuture(it.find(name).isPresent()))
            .orElseGet(() -> lanes.ask(store -> store.exists(type.alias(), name)))
            .thenCompose(
                exists ->
                    exists
                        ? CompletableFuture.completedFuture(
                            new WorkerStart.AlreadyDesired(type.alias(), names.whereis(name)))
                        : WorkerRefs.outsideLocks(locator.wake(worker, startTimeout))
                            .thenApply(WorkerStarts::startOf))
            .exceptionally(e -> new WorkerStart.Failed(String.valueOf(e.getCause())))
            .thenAccept(result::complete);
  }

  private static WorkerStart startOf(CallResult<Pid> woken) {
    return switch (woken) {
      case CallResult.Replied<Pid>(Pid pid) -> new WorkerStart.Started(pid);
      case CallResult.Failed<Pid>(CallFailure failure) -> new WorkerStart.Failed(Words.of(failure));
    };
  }

  /** Otherwise an idle worker would show a conflict that needs no operator. */
  void wakeToMerge(Kept.Summary state) {
    WorkerType<?, ?, ?> type = types.get(state.type());
    if (type != null && type.merge().isPresent() && type.idOf(state.name()).isPresent()) {
      ShardId shard = addresses.shardOf(state.type(), state.name());
      if (placement.belongsHere(shard)) {
        var _ = locator.wake(new Envelopes.Address(shard, state.name(), ""), MERGE_WAKE_TIMEOUT);
      }
    }
  }

  boolean stop(ProcessName name) {
    limits.requireWritable("stop worker " + name);
    boolean wasDesired = stored.isDesired(name);
    delete(name, ShardEnvelope.Kind.STOP);
    return wasDesired;
  }

  void delete(ProcessName name, ShardEnvelope.Kind kind) {
    ShardId shard = addresses.shardOf(name).orElseGet(() -> ShardId.declared(name));
    if (shard.isDeclared()) {
      system.onEffect();
      declarations.submit(new FleetRequest.Stop(name));
    } else {
      locator.stop(new Envelopes.Address(shard, name, ""), kind);
    }
  }
}
