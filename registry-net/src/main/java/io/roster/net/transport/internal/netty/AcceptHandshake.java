package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.net.options.LinkOptions;
import io.roster.net.tls.TlsFailure;
import io.roster.net.transport.RefusalLog;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.LinkMessage.Accepted;
import io.roster.net.wire.LinkMessage.Challenge;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.Proof;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.RefusalCode;
import io.roster.net.wire.WireException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The accepting side of a handshake. */
final class AcceptHandshake extends Handshake {

  private static final Logger LOG = Loggers.of(AcceptHandshake.class);
  private static final int LANES_MAX = 16;

  private final NodeId self;
  private final int nodeProtocolMin;
  private final RefusalLog refusals;
  private final BiConsumer<Hello, LaneConnection> onAuthenticated;
  private @Nullable Hello hello;
  private ByteString ownProof = ByteString.EMPTY;

  /** {@code onAuthenticated} must not block. It accepts or refuses the connection, now or later. */
  AcceptHandshake(
      NodeId self,
      LinkOptions options,
      int nodeProtocolMin,
      RefusalLog refusals,
      BiConsumer<Hello, LaneConnection> onAuthenticated) {
    super(options);
    this.self = self;
    this.nodeProtocolMin = nodeProtocolMin;
    this.refusals = refusals;
    this.onAuthenticated = onAuthenticated;
  }

  @Override
  void onFrame(Channel channel, ByteString frame) throws WireException, Failure {
    var message = LinkWire.decode(frame);
    if (hello == null && message instanceof Hello received) {
      checkHello(channel, received);
      hello = received;
      helloBytes = frame;
      challengeBytes =
          LinkWire.encode(
              new Challenge(
                  protocol(received),
                  options.cluster(),
                  self,
                  nonce(),
                  options.limits().frameBytesMax()));
      write(channel, challengeBytes);
    } else if (hello != null && message instanceof Proof(ByteString mac)) {
      onProof(channel, hello, mac);
    } else {
      var expected = hello == null ? "Hello" : "Proof";
      throw new Failure(RefusalCode.MALFORMED, expected, message.getClass().getSimpleName());
    }
  }

  private void checkHello(Channel channel, Hello hello) throws Failure {
    check(hello.protocolMin(), hello.protocolMax(), hello.cluster(), hello.nonce());
    var info = hello.laneInfo();
    if (info.lane() < 0 || info.lane() >= info.lanes() || info.lanes() > LANES_MAX) {
      throw new Failure(RefusalCode.MALFORMED, "one of at most " + LANES_MAX + " lanes", info);
    }
    if (hello.dialler() instanceof Dialler.Node) {
      checkNodeCertificate(channel);
      if (hello.protocolMax() < nodeProtocolMin) {
        var expected = "a newer version of Roster, with protocol " + nodeProtocolMin;
        var got =
            "protocol "
                + hello.protocolMax()
                + ". The cluster no longer accepts that version: keep the data directory, and start the newer Roster";
        throw new Failure(RefusalCode.PROTOCOL, expected, got);
      }
    } else if (options.cookieOfClients().isEmpty()) {
      var reason = self + " has neither certificates nor a client secret";
      throw new Failure(RefusalCode.COOKIE, "a node, because " + reason, "a client");
    }
  }

  private static int protocol(Hello hello) {
    return Math.min(ClusterFeature.NEWEST, hello.protocolMax());
  }

  private void onProof(Channel channel, Hello hello, ByteString mac) throws Failure {
    boolean isNode = hello.dialler() instanceof Dialler.Node;
    var cookie = isNode ? options.cookie() : options.cookieOfClients().orElseThrow();
    var shared =
        verify(mac, cookie, DIALLER, isNode ? "the cluster's secret" : "the secret for clients");
    finish();
    ownProof = prove(shared, DIALLED);
    var lane = new LaneConnection(channel, limitsFor(hello.frameBytesMax()), protocol(hello));
    if (isNode && hello.laneInfo().isData()) {
      channel.config().setAutoRead(false);
      CarrierLoop.adopt(channel, () -> onAuthenticated.accept(hello, lane));
    } else {
      onAuthenticated.accept(hello, lane);
    }
  }

  void accept(LaneConnection lane) {
    write(lane.channel, LinkWire.encode(new Accepted(ownProof)));
    upgrade(lane);
  }

  @Override
  void onFailure(Channel channel, RefusalCode code, String detail) {
    if (code == RefusalCode.CROSSED
        || code == RefusalCode.NO_ROUTE
        || code == RefusalCode.CLOSING) {
      LOG.debug("{}: refused a link from {}: {}", self, channel.remoteAddress(), detail);
    } else {
      // The detail may quote the peer's bytes, so every refusal would get its own log line.
      var reason = code == RefusalCode.MALFORMED ? "expected the link protocol" : detail;
      var host =
          channel.remoteAddress() instanceof InetSocketAddress peer
              ? peer.getAddress().getHostAddress()
              : "an unknown address";
      refusals.add(host, reason, System.nanoTime());
      logRefusals(self, refusals);
    }
    var unused =
        write(channel, LinkWire.encode(new Refused(code, detail)))
            .addListener(ChannelFutureListener.CLOSE);
  }

  static void logRefusals(NodeId self, RefusalLog refusals) {
    refusals.due(System.nanoTime()).forEach(line -> LOG.warn("{}: refused {}", self, line));
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    finish();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    switch (Causes.unwrap(cause)) {
      case TlsDetector.Mismatch mismatch ->
          fail(context, RefusalCode.CERTIFICATE, Causes.text(cause));
      case SSLException failure ->
          fail(
              context,
              RefusalCode.CERTIFICATE,
              "expected a valid certificate of the cluster's authority, got: "
                  + TlsFailure.text(failure));
      case IOException reset -> {
        var unused = context.close(); // No refusal: a client may have found another node.
      }
      case Throwable other -> fail(context, RefusalCode.MALFORMED, Causes.text(cause));
    }
  }
}
