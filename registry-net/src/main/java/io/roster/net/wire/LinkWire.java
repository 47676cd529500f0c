package io.roster.net.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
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
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Messages of a connection to bytes and back. Stateless. */
public final class LinkWire {

  /** More than the bytes that {@link #dataHeader} puts before a payload. */
  public static final int DATA_HEADER_BYTES_MAX = 32;

  private static final int DATA_TAG = tag(LinkFrame.DATA_FIELD_NUMBER);
  private static final int FEATURE_TAG =
      (io.roster.proto.link.Data.FEATURE_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_VARINT;
  private static final int PAYLOAD_TAG = tag(io.roster.proto.link.Data.PAYLOAD_FIELD_NUMBER);

  private LinkWire() {}

  private static int tag(int field) {
    return (field << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  /** {@code message} as a frame, without the length before it. */
  public static ByteString encode(LinkMessage message) {
    var frame = LinkFrame.newBuilder();
    switch (message) {
      case Hello hello -> frame.setHello(encode(hello));
      case Challenge(int protocol, String cluster, var node, ByteString nonce) ->
          frame.setChallenge(
              io.roster.proto.link.Challenge.newBuilder()
                  .setProtocol(protocol)
                  .setCluster(cluster)
                  .setNode(IdentityWire.toProto(node))
                  .setNonce(nonce));
      case Proof(ByteString mac) ->
          frame.setProof(io.roster.proto.link.Proof.newBuilder().setMac(mac));
      case Accepted(ByteString mac) ->
          frame.setAccepted(io.roster.proto.link.Accepted.newBuilder().setMac(mac));
      case Refused(RefusalCode code, String detail) ->
          frame.setRefused(
              io.roster.proto.link.Refused.newBuilder().setCode(code(code)).setDetail(detail));
      case Heartbeat() -> frame.setHeartbeat(io.roster.proto.link.Heartbeat.getDefaultInstance());
      case LinkMessage.Switch() ->
          frame.setSwitch(io.roster.proto.link.Switch.getDefaultInstance());
      case Goodbye(String detail) ->
          frame.setGoodbye(io.roster.proto.link.Goodbye.newBuilder().setDetail(detail));
      case Data(int feature, ByteString payload) ->
          frame.setData(
              io.roster.proto.link.Data.newBuilder().setFeature(feature).setPayload(payload));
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
            .setNonce(hello.nonce());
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

  /**
   * Writes what precedes the payload of a {@link Data} frame into {@code header} at {@code from}.
   *
   * @return where the payload belongs
   */
  public static int dataHeader(int feature, int payloadBytes, byte[] header, int from) {
    int inner =
        1
            + CodedOutputStream.computeUInt32SizeNoTag(feature)
            + 1
            + CodedOutputStream.computeUInt32SizeNoTag(payloadBytes)
            + payloadBytes;
    int at = putVarint(header, from, DATA_TAG);
    at = putVarint(header, at, inner);
    at = putVarint(header, at, FEATURE_TAG);
    at = putVarint(header, at, feature);
    at = putVarint(header, at, PAYLOAD_TAG);
    return putVarint(header, at, payloadBytes);
  }

  private static int putVarint(byte[] into, int at, int value) {
    int rest = value;
    int next = at;
    while ((rest & ~0x7f) != 0) {
      into[next++] = (byte) ((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    into[next++] = (byte) rest;
    return next;
  }

  /**
   * The message in {@code frame}; its payload shares the frame's bytes.
   *
   * @throws WireException if it is none
   */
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
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("expected a link frame, got bytes that are none", e);
    } catch (java.io.IOException e) {
      throw new WireException("expected a link frame, got bytes that end early", e);
    }
    return switch (message.getKindCase()) {
      case HELLO -> decode(message.getHello());
      case CHALLENGE -> {
        var challenge = message.getChallenge();
        yield new Challenge(
            challenge.getProtocol(),
            challenge.getCluster(),
            IdentityWire.fromProto(challenge.getNode()),
            challenge.getNonce());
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

  /**
   * The data in a frame that begins as {@link #dataHeader} writes it, which nearly all do. Null for
   * any other; the generated parser takes that, and several times as long.
   */
  private static @Nullable Data dataOrNull(ByteString frame) throws java.io.IOException {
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
        route(hello));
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
    return switch (code) {
      case PROTOCOL -> io.roster.proto.link.RefusalCode.REFUSAL_PROTOCOL;
      case CLUSTER -> io.roster.proto.link.RefusalCode.REFUSAL_CLUSTER;
      case COOKIE -> io.roster.proto.link.RefusalCode.REFUSAL_COOKIE;
      case CERTIFICATE -> io.roster.proto.link.RefusalCode.REFUSAL_CERTIFICATE;
      case MALFORMED -> io.roster.proto.link.RefusalCode.REFUSAL_MALFORMED;
      case STALE -> io.roster.proto.link.RefusalCode.REFUSAL_STALE;
      case CROSSED -> io.roster.proto.link.RefusalCode.REFUSAL_CROSSED;
      case SAME_NAME -> io.roster.proto.link.RefusalCode.REFUSAL_SAME_NAME;
      case FULL -> io.roster.proto.link.RefusalCode.REFUSAL_FULL;
      case CLOSING -> io.roster.proto.link.RefusalCode.REFUSAL_CLOSING;
      case NO_ROUTE -> io.roster.proto.link.RefusalCode.REFUSAL_NO_ROUTE;
      case OTHER -> io.roster.proto.link.RefusalCode.REFUSAL_UNSPECIFIED;
    };
  }

  private static RefusalCode code(io.roster.proto.link.RefusalCode code) {
    return switch (code) {
      case REFUSAL_PROTOCOL -> RefusalCode.PROTOCOL;
      case REFUSAL_CLUSTER -> RefusalCode.CLUSTER;
      case REFUSAL_COOKIE -> RefusalCode.COOKIE;
      case REFUSAL_CERTIFICATE -> RefusalCode.CERTIFICATE;
      case REFUSAL_MALFORMED -> RefusalCode.MALFORMED;
      case REFUSAL_STALE -> RefusalCode.STALE;
      case REFUSAL_CROSSED -> RefusalCode.CROSSED;
      case REFUSAL_SAME_NAME -> RefusalCode.SAME_NAME;
      case REFUSAL_FULL -> RefusalCode.FULL;
      case REFUSAL_CLOSING -> RefusalCode.CLOSING;
      case REFUSAL_NO_ROUTE -> RefusalCode.NO_ROUTE;
      case REFUSAL_UNSPECIFIED, UNRECOGNIZED -> RefusalCode.OTHER;
    };
  }
}
