package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.NotSslRecordException;
import io.roster.core.identity.NodeId;
import io.roster.net.options.LinkOptions;
import io.roster.net.tls.TlsFailure;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.LinkMessage.Accepted;
import io.roster.net.wire.LinkMessage.Challenge;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.Proof;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.RefusalCode;
import io.roster.net.wire.WireException;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The connecting side of a handshake, for nodes and clients. */
final class DialHandshake extends Handshake {

  private final @Nullable NodeId expected;
  private final Callbacks callbacks;
  private final boolean isDataLane;
  private @Nullable Challenge challenge;

  /**
   * The callbacks run on the channel's event loop. Either {@code onOpen} or {@code onFailed} runs,
   * once.
   */
  record Callbacks(
      Runnable onHello,
      BiConsumer<LaneConnection, NodeId> onOpen,
      BiConsumer<RefusalCode, String> onFailed) {}

  /** Accepts {@code expected} and its later incarnations, or any node if it is null. */
  DialHandshake(LinkOptions options, Hello hello, @Nullable NodeId expected, Callbacks callbacks) {
    super(options);
    this.expected = expected;
    this.callbacks = callbacks;
    isDataLane = hello.laneInfo().isData();
    helloBytes = LinkWire.encode(hello);
  }

  /** A relayed connection is already active when its handshake begins. */
  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (context.channel().isActive()) {
      channelActive(context);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    super.channelActive(context);
    callbacks.onHello.run();
    write(context.channel(), helloBytes);
  }

  @Override
  void onFrame(Channel channel, ByteString frame) throws WireException, Failure {
    var message = LinkWire.decode(frame);
    if (challenge == null && message instanceof Challenge received) {
      checkChallenge(channel, received);
      challenge = received;
      challengeBytes = frame;
      write(channel, LinkWire.encode(new Proof(prove(options.cookie(), DIALLER))));
    } else if (challenge != null && message instanceof Accepted(ByteString mac)) {
      verify(mac, options.cookie(), DIALLED, "the same secret");
      finish();
      var limits = limitsFor(challenge.frameBytesMax());
      open(new LaneConnection(channel, limits, challenge.protocol()), challenge.node());
    } else if (message instanceof Refused(RefusalCode code, String detail)) {
      finish();
      // A node that is too old cannot know the remedy.
      onFailure(
          channel,
          code,
          code == RefusalCode.PROTOCOL ? detail + ". " + ClusterFeature.REMEDY : detail);
    } else {
      throw new Failure(
          RefusalCode.MALFORMED, "a handshake message", message.getClass().getSimpleName());
    }
  }

  private void checkChallenge(Channel channel, Challenge challenge) throws Failure {
    checkNodeCertificate(channel);
    check(challenge.protocol(), challenge.protocol(), challenge.cluster(), challenge.nonce());
    var peer = challenge.node();
    if (expected != null && !peer.name().equals(expected.name())) {
      throw new Failure(RefusalCode.OTHER, "node " + expected.name(), peer);
    }
    if (expected != null && peer.incarnation() < expected.incarnation()) {
      throw new Failure(RefusalCode.STALE, expected + " or later", peer);
    }
  }

  private void open(LaneConnection lane, NodeId peer) {
    // Read no more until the link is up. Frames from the current read wait in the lane.
    lane.channel.config().setAutoRead(false);
    upgrade(lane);
    if (isDataLane) {
      CarrierLoop.adopt(lane.channel, () -> callbacks.onOpen.accept(lane, peer));
    } else {
      callbacks.onOpen.accept(lane, peer);
    }
  }

  @Override
  void onFailure(Channel channel, RefusalCode code, String detail) {
    var unused = channel.close();
    callbacks.onFailed.accept(code, detail);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(context, RefusalCode.OTHER, "the connection was closed during the handshake");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (Causes.unwrap(cause) instanceof SSLException problem) {
      fail(context, RefusalCode.CERTIFICATE, describe(problem));
    } else {
      fail(context, RefusalCode.OTHER, Causes.text(cause));
    }
  }

  private static String describe(SSLException problem) {
    return problem instanceof NotSslRecordException
        ? "expected TLS, got: a node without certificates, or no node"
        : "expected certificates of one authority at both ends, got: " + TlsFailure.text(problem);
  }
}
