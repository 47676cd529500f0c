package io.roster.node.fleet.internal.host.routing;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.limit.IdLimits;
import io.roster.node.fleet.internal.host.limit.ImportHolds;
import io.roster.node.fleet.internal.host.report.RunningWorkers;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.Optional;

/** What is known to keep a worker from starting, without running its code. Thread-safe. */
public record StartChecks(
    ShardAddresses addresses,
    RunningWorkers running,
    WorkerTypes types,
    IdLimits idLimits,
    Obstacles obstacles,
    ImportHolds holds) {

  /** Does not block. */
  public Optional<String> refusal(ProcessName worker) {
    Optional<Pid> other = addresses.otherOwner(worker);
    return other.isPresent()
        ? Optional.of(
            "the name %s belongs to process %s, which is not a worker"
                .formatted(worker, other.get()))
        : holds.refusal(worker).or(() -> running.delay(worker));
  }

  /** Also asks the store whether the type has room for the id. Blocks. */
  Optional<CallFailure> predictFailure(Envelopes.Address to) {
    return refusal(to.worker())
        .or(
            () ->
                Optional.ofNullable(types.get(to.shard().name()))
                    .filter(type -> type.hasIdsMax() && !to.shard().isDeclared())
                    .flatMap(type -> idLimits.refusal(type, to.worker())))
        .map(reason -> Activation.cannotStart(to.worker(), reason));
  }

  /** Whether the worker has a node, and a declaration if it needs one. */
  boolean isPlaced(Envelopes.Address to) {
    return obstacles.unplaced(to.shard()).isEmpty() && addresses.exists(to);
  }

  /** Why a declared worker has not started. Runs on the part. */
  public String whyLate(ProcessName worker) {
    return refusal(worker).orElseGet(() -> obstacles.ofStart(ShardId.declared(worker)));
  }

  /** A new worker of this name does not inherit a delay. */
  public void forget(ProcessName worker) {
    running.forget(worker);
  }
}
