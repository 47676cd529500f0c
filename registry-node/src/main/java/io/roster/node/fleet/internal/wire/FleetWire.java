package io.roster.node.fleet.internal.wire;

import static io.roster.net.wire.IdentityWire.fromProto;
import static io.roster.net.wire.IdentityWire.processName;
import static io.roster.net.wire.IdentityWire.toProto;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.CallCycle;
import io.roster.node.fleet.internal.protocol.CallCycle.Hop;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.proto.fleet.FleetFrame;
import java.util.ArrayList;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes {@link FleetMessage}s. */
public final class FleetWire {
  private FleetWire() {}

  public static ByteString encode(FleetMessage message) {
    var frame = FleetFrame.newBuilder();
    switch (message) {
      case FleetMessage.Failed(var name, var reason, boolean cannotStart) ->
          frame
              .getFailureBuilder()
              .setName(name.value())
              .setReason(reason)
              .setCannotStart(cannotStart);
      case FleetMessage.Converting _ -> frame.getDigestBuilder();
      case FleetMessage.Store(String id) -> frame.setStore(id);
      case FleetMessage.Probe(var to, var hops) -> {
        var out = frame.getProbeBuilder().setTo(toProto(to));
        for (Hop hop : hops) {
          out.addHopsBuilder()
              .setWorker(hop.worker().value())
              .setCall(toProto(hop.call()))
              .setQueued(hop.isQueued());
        }
      }
      case FleetMessage.CallFailed(var call, var reason, boolean mayHaveRun) ->
          frame
              .getCallFailureBuilder()
              .setCall(toProto(call))
              .setReason(reason)
              .setMayHaveRun(mayHaveRun);
    }
    return frame.build().toByteString();
  }

  /** Empty for a frame without a message that this node knows. */
  public static Optional<FleetMessage> decode(ByteString payload) throws WireException {
    try {
      return Optional.ofNullable(decode(FleetFrame.parseFrom(payload)));
    } catch (InvalidProtocolBufferException e) {
      throw WireException.expected("a frame of the workers", e);
    }
  }

  private static @Nullable FleetMessage decode(FleetFrame frame) throws WireException {
    return switch (frame.getNoticeCase()) {
      case FAILURE -> {
        var failure = frame.getFailure();
        yield new FleetMessage.Failed(
            processName(failure.getName()), failure.getReason(), failure.getCannotStart());
      }
      case STORE -> new FleetMessage.Store(frame.getStore());
      case PROBE -> {
        var probe = frame.getProbe();
        int count = probe.getHopsCount();
        if (count == 0 || count > CallCycle.HOPS_MAX) {
          throw new WireException("expected 1 to " + CallCycle.HOPS_MAX + " hops, got: " + count);
        }
        var hops = new ArrayList<Hop>();
        for (var hop : probe.getHopsList()) {
          hops.add(
              new Hop(processName(hop.getWorker()), fromProto(hop.getCall()), hop.getQueued()));
        }
        yield new FleetMessage.Probe(fromProto(probe.getTo()), hops);
      }
      case CALL_FAILURE -> {
        var failure = frame.getCallFailure();
        yield new FleetMessage.CallFailed(
            fromProto(failure.getCall()), failure.getReason(), failure.getMayHaveRun());
      }
      case NOTICE_NOT_SET -> frame.hasDigest() ? new FleetMessage.Converting() : null;
    };
  }
}
