package io.roster.net.wire;

import com.google.common.base.Enums;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.roster.net.wire.LinkMessage.Accepted;
import io.roster.net.wire.LinkMessage.Challenge;
import io.roster.net.wire.LinkMessage.Data;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Goodbye;
import io.roster.net.wire.LinkMessage.Heartbeat;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Proof;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.proto.link.LinkFrame;
import io.roster.proto.link.Role;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes {@link LinkMessage}s, without the length prefix. */
public final class LinkWire {

  public static final int DATA_HEADER_BYTES_MAX = 32;

  private static final int DATA_TAG = tag(LinkFrame.DATA_FIELD_NUMBER);
  private static final int FEATURE_TAG =
      (io.roster.proto.link.Data.FEATURE_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_VARINT;
  private static final int PAYLOAD_TAG = tag(io.roster.proto.link.Data.PAYLOAD_FIELD_NUMBER);

  private LinkWire() {}

  private static int tag(int field) {
    return (field << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  public static ByteString encode(LinkMessage message) {
    var frame = LinkFrame.newBuilder();
    switch (message) {
      case Hello hello -> frame.setHello(encode(hello));
      case Challenge(int protocol, String cluster, var node, ByteString nonce, int bytesMax) ->
          frame
              .getChallengeBuilder()
              .setProtocol(protocol)
              .setCluster(cluster)
              .setNode(IdentityWire.toProto(node))
              .setNonce(nonce)
              .setFrameBytesMax(bytesMax);
      case Proof(ByteString mac) -> frame.getProofBuilder().setMac(mac);
      case Accepted(ByteString mac) -> frame.getAcceptedBuilder().setMac(mac);
      case Refused(RefusalCode code, String detail) ->
          frame.getRefusedBuilder().setCode(code(code)).setDetail(detail);
      case Heartbeat() -> frame.setHeartbeat(io.roster.proto.link.Heartbeat.getDefaultInstance());
      case LinkMessage.Switch() ->
          frame.setSwitch(io.roster.proto.link.Switch.getDefaultInstance());
      case Goodbye(String detail) -> frame.getGoodbyeBuilder().setDetail(detail);
      case Data(int feature, ByteString payload) ->
          frame.getDataBuilder().setFeature(feature).setPayload(payload);
    }
    return frame.build().toByteString();
  }

  private static io.roster.proto.link.Hello encode(Hello hello) {
    var laneInfo = hello.laneInfo();
    var proto =
        io.roster.proto.link.Hello.newBuilder()
            .setProtocolMin(hello.protocolMin())
            .setProtocolMax(hello.protocolMax())
            .setCluster(hello.cluster())
            .setLink(laneInfo.link())
            .setLane(laneInfo.lane())
            .setLanes(laneInfo.lanes())
            .setLostLink(laneInfo.lostLink().orElse(0L))
            .setNonce(hello.nonce())
            .setFrameBytesMax(hello.frameBytesMax());
    switch (hello.dialler()) {
      case Dialler.Node(var id) -> proto.setRole(Role.ROLE_NODE).setNode(IdentityWire.toProto(id));
      case Dialler.Client(String label) -> proto.setRole(Role.ROLE_CLIENT).setClient(label);
    }
    switch (hello.route()) {
      case Route.Direct() -> {}
      case Route.Via(var relay) -> proto.setVia(relay.value());
      case Route.Onward(var target, int left) ->
          proto.getOnwardBuilder().setTarget(target.value()).setRelaysLeft(left);
      case Route.Shortcut() -> proto.setShortcut(true);
    }
    return proto.build();
  }

  /** Writes the header of a {@link Data} frame at {@code from}. Returns the payload's offset. */
  public static int dataHeader(int feature, int payloadBytes, byte[] header, int from) {
    int inner =
        1
            + CodedOutputStream.computeUInt32SizeNoTag(feature)
            + 1
            + CodedOutputStream.computeUInt32SizeNoTag(payloadBytes)
            + payloadBytes;
    var out = CodedOutputStream.newInstance(header, from, header.length - from);
    try {
      out.writeUInt32NoTag(DATA_TAG);
      out.writeUInt32NoTag(inner);
      out.writeUInt32NoTag(FEATURE_TAG);
      out.writeUInt32NoTag(feature);
      out.writeUInt32NoTag(PAYLOAD_TAG);
      out.writeUInt32NoTag(payloadBytes);
    } catch (IOException e) {
      throw new IllegalStateException("invariant: the caller makes room for the header", e);
    }
    return from + out.getTotalBytesWritten();
  }

  /** The payload of the result is a view of {@code frame}. */
  public static LinkMessage decode(ByteString frame) throws WireException {
    LinkFrame message;
    try {
      var data = dataOrNull(frame);
      if (data != null) {
        return data;
      }
      var input = frame.newCodedInput();
      input.enableAliasing(true);
      message = LinkFrame.parseFrom(input);
      input.checkLastTagWas(0);
    } catch (IOException e) {
      throw new WireException("expected a link frame, got: invalid protobuf", e);
    }
    return switch (message.getKindCase()) {
      case HELLO -> decode(message.getHello());
      case CHALLENGE -> {
        var challenge = message.getChallenge();
        yield new Challenge(
            challenge.getProtocol(),
            challenge.getCluster(),
            IdentityWire.fromProto(challenge.getNode()),
            challenge.getNonce(),
            challenge.getFrameBytesMax());
      }
      case PROOF -> new Proof(message.getProof().getMac());
      case ACCEPTED -> new Accepted(message.getAccepted().getMac());
      case REFUSED ->
          new Refused(code(message.getRefused().getCode()), message.getRefused().getDetail());
      case HEARTBEAT -> new Heartbeat();
      case SWITCH -> new LinkMessage.Switch();
      case GOODBYE -> new Goodbye(message.getGoodbye().getDetail());
      case DATA -> new Data(message.getData().getFeature(), message.getData().getPayload());
      case KIND_NOT_SET -> throw new WireException("expected a link frame, got an empty one");
    };
  }

  /** Fast path for frames written with {@link #dataHeader}. Returns null for all others. */
  private static @Nullable Data dataOrNull(ByteString frame) throws IOException {
    var in = Cursor.of(frame);
    int end = in.enter(LinkFrame.DATA_FIELD_NUMBER);
    var data =
        new Data(
            (int) in.number(io.roster.proto.link.Data.FEATURE_FIELD_NUMBER),
            in.bytes(io.roster.proto.link.Data.PAYLOAD_FIELD_NUMBER));
    return in.leave(end) && in.isComplete() ? data : null;
  }

  private static Hello decode(io.roster.proto.link.Hello hello) throws WireException {
    Dialler dialler =
        switch (hello.getRole()) {
          case ROLE_NODE -> new Dialler.Node(IdentityWire.fromProto(hello.getNode()));
          case ROLE_CLIENT -> new Dialler.Client(hello.getClient());
          case ROLE_UNSPECIFIED, UNRECOGNIZED ->
              throw new WireException(
                  "expected the role of a node or a client, got: " + hello.getRoleValue());
        };
    return new Hello(
        hello.getProtocolMin(),
        hello.getProtocolMax(),
        hello.getCluster(),
        dialler,
        new LaneInfo(
            hello.getLink(),
            hello.getLane(),
            hello.getLanes(),
            Optional.of(hello.getLostLink()).filter(lost -> lost != 0)),
        hello.getNonce(),
        route(hello),
        hello.getFrameBytesMax());
  }

  private static Route route(io.roster.proto.link.Hello hello) throws WireException {
    return switch (hello.getRouteCase()) {
      case ROUTE_NOT_SET -> new Route.Direct();
      case VIA -> new Route.Via(IdentityWire.nodeName(hello.getVia()));
      case ONWARD ->
          new Route.Onward(
              IdentityWire.nodeName(hello.getOnward().getTarget()),
              hello.getOnward().getRelaysLeft());
      case SHORTCUT -> new Route.Shortcut();
    };
  }

  private static io.roster.proto.link.RefusalCode code(RefusalCode code) {
    var name = code == RefusalCode.OTHER ? "UNSPECIFIED" : code.name();
    return io.roster.proto.link.RefusalCode.valueOf("REFUSAL_" + name);
  }

  private static RefusalCode code(io.roster.proto.link.RefusalCode code) {
    var name = code.name().replace("REFUSAL_", "");
    return Enums.getIfPresent(RefusalCode.class, name).or(RefusalCode.OTHER);
  }
}
