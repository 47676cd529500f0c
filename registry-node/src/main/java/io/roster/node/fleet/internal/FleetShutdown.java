package io.roster.node.fleet.internal;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.call.OnceCalls;
import io.roster.net.wire.FailurePhrases;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.host.cluster.ShardDrain;
import io.roster.node.fleet.internal.host.routing.RoutedCalls;
import io.roster.node.fleet.internal.shard.Shard;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Closes the parts of a fleet in order, fails the waiting calls, and ends the workers. */
record FleetShutdown(
    ShardAssembly base,
    Pid supervisor,
    OnceCalls once,
    ShardDrain drain,
    RoutedCalls calls,
    AtomicBoolean isClosed) {

  /** Also true if the supervisor of the node's parts has exited. */
  boolean hasBegun() {
    return isClosed.get() || !base.system.isAlive(supervisor);
  }

  void run() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    once.close();
    base.store.close(drain.isFinal() && base.system.isAlive(supervisor));
    String reason = FailurePhrases.closed(base.self.name());
    base.lanes.close();
    base.part.close();
    base.router.refuseWhile(_ -> Optional.of(reason));
    var _ = base.router.tick(_ -> reason);
    calls.close(reason);
    var leaving = new ExitReason.NodeLeaving(base.self.name());
    for (Shard shard : base.shards.all()) {
      shard.lose(Ending.of(leaving));
      shard.activations().forEach(activation -> base.system.exit(activation.pid(), leaving));
    }
  }
}
