package io.roster.node.fleet.internal.host.cluster;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.net.transport.Frame;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.fleet.internal.host.routing.CallProbes;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.FleetMessage.Failed.Kind;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.fleet.internal.wire.ShardWire;
import org.slf4j.Logger;

/** Decodes the frames of other fleets, on the threads of the links. */
public record FrameReceiver(
    TrafficReceiver shards,
    StorePeers peers,
    CallProbes probes,
    WorkerFailures failures,
    StandIn standIn,
    Fallback fallback,
    Runnable onInvalid) {

  private static final Logger LOG = Loggers.of(FrameReceiver.class);

  /** Takes the frames of other formats. */
  @FunctionalInterface
  public interface Fallback {
    void onFrame(NodeId from, ByteString payload) throws WireException;
  }

  public void onFrame(NodeId from, Frame frame) {
    try {
      ShardTraffic traffic = ShardWire.decode(frame.payload()).orElse(null);
      if (traffic != null) {
        shards.onTraffic(from, traffic);
        return;
      }
      FleetMessage message = FleetWire.decode(frame.payload()).orElse(null);
      if (message != null) {
        onMessage(from, message);
        return;
      }
      fallback.onFrame(from, frame.payload());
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
      case FleetMessage.Failed failed -> onFailed(failed);
    }
  }

  private void onFailed(FleetMessage.Failed failed) {
    if (failed.kind() != Kind.STILL_CANNOT_START) {
      failures.add(failed.name(), failed.reason(), failed.kind() == Kind.CANNOT_START);
    }
    if (failed.kind() != Kind.RESTARTS) {
      standIn.onCannotStart(failed.name(), failed.reason());
    }
  }
}
