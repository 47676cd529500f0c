package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.net.transport.Frame;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.fleet.internal.host.routing.CallProbes;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.fleet.internal.wire.ShardWire;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Decodes the frames of other fleets, on the threads of the links. */
public record FrameReceiver(
    TrafficReceiver shards,
    StorePeers peers,
    CallProbes probes,
    WorkerFailures failures,
    Consumer<NodeId> onConverting,
    Runnable onInvalid) {

  private static final Logger LOG = Loggers.of(FrameReceiver.class);

  public void onFrame(NodeId from, Frame frame) {
    try {
      ShardTraffic traffic = ShardWire.decode(frame.payload()).orElse(null);
      if (traffic != null) {
        shards.onTraffic(from, traffic);
        return;
      }
      FleetWire.decode(frame.payload()).ifPresent(message -> onMessage(from, message));
    } catch (WireException e) {
      onInvalid.run();
      LOG.warn("workers: dropped an invalid frame from {}: {}", from, e.getMessage());
    }
  }

  private void onMessage(NodeId from, FleetMessage message) {
    switch (message) {
      case FleetMessage.Store(String id) -> peers.onStore(from, id);
      case FleetMessage.Probe probe -> probes.deliver(probe);
      case FleetMessage.CallFailed failed -> probes.deliver(failed);
      case FleetMessage.Failed(var name, String reason, boolean cannotStart) ->
          failures.add(name, reason, cannotStart);
      case FleetMessage.Converting _ -> onConverting.accept(from);
    }
  }
}
