package io.roster.net.transport.netty;

import com.google.protobuf.ByteString;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.roster.core.identity.NodeId;
import io.roster.net.tls.Certificates;
import io.roster.net.tls.TlsFailure;
import io.roster.net.transport.RefusalLog;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkMessage.Accepted;
import io.roster.net.wire.LinkMessage.Challenge;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.Proof;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.RefusalCode;
import io.roster.net.wire.WireException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The other half of the handshake on one connection. Confined to the channel's thread. */
final class AcceptHandshake extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(AcceptHandshake.class);

  private final NodeId self;
  private final LinkOptions options;
  private final SecureRandom random;
  private final RefusalLog refusals;
  private final Door door;
  private @Nullable Hello hello;
  private @Nullable ByteString helloBytes;
  private @Nullable ByteString challengeBytes;
  private @Nullable Future<?> timeout;
  private boolean over;

  AcceptHandshake(
      NodeId self, LinkOptions options, SecureRandom random, RefusalLog refusals, Door door) {
    this.self = self;
    this.options = options;
    this.random = random;
    this.refusals = refusals;
    this.door = door;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    timeout =
        context
            .executor()
            .schedule(
                () ->
                    refuse(
                        context,
                        RefusalCode.OTHER,
                        "no proof within " + options.times().handshake()),
                options.times().handshake().toNanos(),
                TimeUnit.NANOSECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws WireException {
    if (over) {
      return;
    }
    var frame = (ByteString) message;
    switch (LinkWire.decode(frame)) {
      case Hello found when hello == null -> onHello(context, found, frame);
      case Proof(ByteString mac) when hello != null -> onProof(context, mac);
      case LinkMessage other ->
          refuse(
              context,
              RefusalCode.MALFORMED,
              "expected "
                  + (hello == null ? "Hello" : "Proof")
                  + ", got: "
                  + other.getClass().getSimpleName());
    }
  }

  private void onHello(ChannelHandlerContext context, Hello found, ByteString frame) {
    var wrong = Handshake.judge(found, options.cluster()).or(() -> judgeRole(context, found));
    if (wrong.isPresent()) {
      refuse(context, wrong.get().code(), wrong.get().detail());
      return;
    }
    var challenge =
        LinkWire.encode(
            new Challenge(
                Handshake.protocol(found), options.cluster(), self, Handshake.nonce(random)));
    hello = found;
    helloBytes = frame;
    challengeBytes = challenge;
    FrameWriter.write(context, challenge);
  }

  /* What a client has, a certificate or the clients' cookie, must not make it a node. */
  private Optional<Refused> judgeRole(ChannelHandlerContext context, Hello found) {
    var tls = context.pipeline().get(SslHandler.class);
    return switch (found.dialler()) {
      case Dialler.Node _ when tls != null && !Certificates.isNode(tls.engine().getSession()) ->
          Optional.of(
              new Refused(
                  RefusalCode.CERTIFICATE,
                  "expected a node's certificate (extended key usage serverAuth), got: a client's"));
      case Dialler.Client _ when options.security().expectedOfClients().isEmpty() ->
          Optional.of(
              new Refused(
                  RefusalCode.COOKIE,
                  self + " takes no clients: it has neither certificates nor a client secret"));
      case Dialler.Node _, Dialler.Client _ -> Optional.empty();
    };
  }

  private void onProof(ChannelHandlerContext context, ByteString mac) {
    if (hello == null || helloBytes == null || challengeBytes == null) {
      throw new IllegalStateException("invariant: a hello comes before its proof");
    }
    boolean isNode = hello.dialler() instanceof Dialler.Node;
    var cookie = isNode ? options.cookie() : options.security().expectedOfClients().orElseThrow();
    byte[] said = helloBytes.toByteArray();
    byte[] asked = challengeBytes.toByteArray();
    if (!cookie.verifies(mac.toByteArray(), Handshake.DIALLER, said, asked)) {
      refuse(
          context,
          RefusalCode.COOKIE,
          isNode
              ? "expected proof of the cluster's secret, got: proof of another"
              : "expected proof of the secret for clients, got: proof of another");
      return;
    }
    over = true;
    cancelTimeout();
    var lane = new LaneConnection(context.channel(), options.limits(), Handshake.protocol(hello));
    var accepted =
        LinkWire.encode(
            new Accepted(ByteString.copyFrom(cookie.prove(Handshake.DIALLED, said, asked))));
    var proven = hello;
    Runnable ask =
        () ->
            door.onProven(
                proven,
                lane,
                refusal ->
                    context.executor().execute(() -> conclude(context, lane, accepted, refusal)));
    if (isNode && hello.laneInfo().isData()) {
      context.channel().config().setAutoRead(false);
      CarrierLoop.take(context.channel(), ask);
    } else {
      ask.run();
    }
  }

  private void conclude(
      ChannelHandlerContext context,
      LaneConnection lane,
      ByteString accepted,
      Optional<Refused> refusal) {
    if (!context.channel().isActive()) {
      return;
    }
    if (refusal.isPresent()) {
      over = false;
      refuse(context, refusal.get().code(), refusal.get().detail());
      return;
    }
    context
        .pipeline()
        .get(FrameDecoder.class)
        .allow(options.limits().frameBytesMax() + LinkWire.DATA_HEADER_BYTES_MAX);
    FrameWriter.write(context, accepted);
    context.pipeline().replace(this, "lane", lane);
  }

  private void refuse(ChannelHandlerContext context, RefusalCode code, String detail) {
    if (over) {
      return;
    }
    over = true;
    if (code == RefusalCode.CROSSED || code == RefusalCode.NO_ROUTE) {
      LOG.debug("{}: link from {} refused: {}", self, context.channel().remoteAddress(), detail);
    } else {
      // Bytes of a peer in the reason would make each refusal another one.
      var reason = code == RefusalCode.MALFORMED ? "expected the protocol of links" : detail;
      refusals.add(host(context.channel().remoteAddress()), reason, System.nanoTime());
      refusals.due(System.nanoTime()).forEach(line -> LOG.warn("{}: refused {}", self, line));
    }
    var _ =
        FrameWriter.write(context, LinkWire.encode(new Refused(code, detail)))
            .addListener(ChannelFutureListener.CLOSE);
  }

  private static String host(@Nullable SocketAddress peer) {
    return peer instanceof InetSocketAddress known
        ? known.getAddress().getHostAddress()
        : "a peer that is gone";
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    over = true;
    cancelTimeout();
  }

  /* Until it runs, the timer keeps the connection in memory. */
  private void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    switch (Causes.withoutDecoder(cause)) {
      case TlsDetector.Mismatch mismatch ->
          refuse(context, RefusalCode.CERTIFICATE, Causes.text(mismatch));
      case SSLException failure ->
          refuse(
              context,
              RefusalCode.CERTIFICATE,
              "expected a valid certificate of the cluster's authority, got: "
                  + TlsFailure.text(failure));
      case Throwable other -> refuse(context, RefusalCode.MALFORMED, Causes.text(other));
    }
  }

  /** Who decides about connections that have proved themselves. */
  interface Door {

    /**
     * Takes or refuses; must not block.
     *
     * @param answer to be called once, from any thread; empty takes the connection
     */
    void onProven(Hello hello, LaneConnection lane, Consumer<Optional<Refused>> answer);
  }
}
