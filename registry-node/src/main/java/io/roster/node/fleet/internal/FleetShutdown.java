package io.roster.node.fleet.internal;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.machine.Part;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.call.FailureCode;
import io.roster.net.internal.call.OnceCalls;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.host.cluster.ShardDrain;
import io.roster.node.fleet.internal.host.routing.RoutedCalls;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.standin.StandIn;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Closes the parts of a fleet in order, fails the waiting calls, and ends the workers. */
record FleetShutdown(
    ProcessRuntime system,
    Pid supervisor,
    Part part,
    OnceCalls once,
    StoreHost store,
    ShardDrain drain,
    StandIn standIn,
    StoreLanes lanes,
    Router router,
    RoutedCalls calls,
    LocalShards shards,
    AtomicBoolean isClosed) {

  /** Also true if the supervisor of the node's parts has exited. */
  boolean hasBegun() {
    return isClosed.get() || !system.isAlive(supervisor);
  }

  void run() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    once.close();
    store.close(drain.isFinal() && system.isAlive(supervisor));
    String reason = FailureCode.closed(system.node().name());
    standIn.close(new CallFailure.NotSent(reason));
    lanes.close();
    part.close();
    router.refuseWhile(() -> Optional.of(reason));
    var _ = router.tick(_ -> reason);
    calls.close(reason);
    var leaving = new ExitReason.NodeLeaving(system.node().name());
    for (Shard shard : shards.all()) {
      shard.lose(Ending.of(leaving));
      shard.activations().forEach(activation -> system.exit(activation.pid(), leaving));
    }
  }
}
