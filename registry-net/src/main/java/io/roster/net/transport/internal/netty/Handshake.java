package io.roster.net.transport.internal.netty;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.net.tls.Certificates;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.RefusalCode;
import io.roster.net.wire.WireException;
import java.security.SecureRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What both sides of a handshake share. Confined to the channel's event loop.
 *
 * <p>The messages are Hello, Challenge, Proof and Accepted. The last two contain an HMAC of a role
 * and the first two, so an attacker can neither alter those nor reflect a proof. The dialler
 * authenticates first, so an unauthenticated peer gets no HMAC to brute-force.
 */
abstract class Handshake extends ChannelInboundHandlerAdapter {

  static final String DIALLER = "roster-dialler";
  static final String DIALLED = "roster-dialled";

  private static final String WRONG_SECRET =
      "proof of another. Pass that secret. If the nodes were given none, run as their user, or pass their file ~/.roster/secret";
  private static final int FRAME_BYTES_MIN = 1024;
  private static final int NONCE_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  final LinkOptions options;
  ByteString helloBytes = ByteString.EMPTY;
  ByteString challengeBytes = ByteString.EMPTY;
  private @Nullable Future<?> timeout;
  private boolean isFinished;

  /** Ends the handshake with a failure. */
  static final class Failure extends Exception {
    private static final long serialVersionUID = 1;
    private final RefusalCode code;

    Failure(RefusalCode code, Object expected, Object actual) {
      super("expected " + expected + ", got: " + actual, null, false, false);
      this.code = code;
    }
  }

  Handshake(LinkOptions options) {
    this.options = options;
  }

  abstract void onFrame(Channel channel, ByteString frame) throws WireException, Failure;

  abstract void onFailure(Channel channel, RefusalCode code, String detail);

  static ByteString nonce() {
    var bytes = new byte[NONCE_BYTES];
    RANDOM.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  static Hello hello(
      LinkOptions options, int protocolMin, Dialler self, LaneInfo info, Route route) {
    int bytesMax = options.limits().frameBytesMax();
    return new Hello(
        protocolMin,
        ClusterFeature.NEWEST,
        options.cluster(),
        self,
        info,
        nonce(),
        route,
        bytesMax);
  }

  /**
   * The limits for sending to a peer, which would close the connection on a frame above its own.
   */
  final LinkOptions.Limits limitsFor(int peerBytesMax) {
    var own = options.limits();
    int bytesMax = Math.clamp(peerBytesMax, FRAME_BYTES_MIN, own.frameBytesMax());
    return new LinkOptions.Limits(own.dataLanes(), bytesMax, own.bufferBytesMax());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    var limit = options.times().handshake();
    Runnable expire = () -> fail(context, RefusalCode.OTHER, "handshake timed out after " + limit);
    timeout = context.executor().schedule(expire, limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object frame) throws WireException {
    try {
      if (!isFinished) {
        onFrame(context.channel(), (ByteString) frame);
      }
    } catch (Failure e) {
      fail(context, e.code, Causes.text(e));
    }
  }

  final void fail(ChannelHandlerContext context, RefusalCode code, String detail) {
    if (!isFinished) {
      finish();
      onFailure(context.channel(), code, detail);
    }
  }

  /** Ignores further input, and cancels the timer, which would keep the connection in memory. */
  final void finish() {
    isFinished = true;
    if (timeout != null) {
      timeout.cancel(false);
    }
  }

  /** Checks the fields that Hello and Challenge have in common. */
  final void check(int protocolMin, int protocolMax, String cluster, ByteString nonce)
      throws Failure {
    if (protocolMin > ClusterFeature.NEWEST || protocolMax < ClusterFeature.OLDEST) {
      var supported = "protocol " + ClusterFeature.OLDEST + " to " + ClusterFeature.NEWEST;
      var got = protocolMin + " to " + protocolMax + ". " + ClusterFeature.REMEDY;
      throw new Failure(RefusalCode.PROTOCOL, supported, got);
    }
    if (!cluster.equals(options.cluster())) {
      throw new Failure(
          RefusalCode.CLUSTER, "cluster \"" + options.cluster() + "\"", "\"" + cluster + "\"");
    }
    if (nonce.size() != NONCE_BYTES) {
      throw new Failure(RefusalCode.MALFORMED, NONCE_BYTES + " bytes of nonce", nonce.size());
    }
  }

  /** With TLS, requires a node's certificate. The JDK also accepts one without a key usage. */
  static void checkNodeCertificate(Channel channel) throws Failure {
    var tls = channel.pipeline().get(SslHandler.class);
    if (tls != null && !Certificates.isNode(tls.engine().getSession())) {
      throw new Failure(
          RefusalCode.CERTIFICATE,
          "a node's certificate (extended key usage serverAuth)",
          "a client's");
    }
  }

  final ByteString prove(Cookie cookie, String role) {
    return ByteString.copyFrom(
        cookie.prove(role, helloBytes.toByteArray(), challengeBytes.toByteArray()));
  }

  /** Returns the cookie that proves the peer's secret. */
  @CanIgnoreReturnValue
  final Cookie verify(ByteString mac, Cookie cookie, String role, String secretName)
      throws Failure {
    return cookie
        .verify(mac.toByteArray(), role, helloBytes.toByteArray(), challengeBytes.toByteArray())
        .orElseThrow(() -> new Failure(RefusalCode.COOKIE, "proof of " + secretName, WRONG_SECRET));
  }

  /** Raises the frame size limit and passes the channel to {@code lane}. */
  final void upgrade(LaneConnection lane) {
    var pipeline = lane.channel.pipeline();
    int bytesMax = options.limits().frameBytesMax() + LinkWire.DATA_HEADER_BYTES_MAX;
    pipeline.get(FrameDecoder.class).allow(bytesMax);
    pipeline.replace(this, "lane", lane);
  }

  /** Writes one frame without a send buffer. A failure closes the channel. */
  @CanIgnoreReturnValue
  static ChannelFuture write(Channel channel, ByteString frame) {
    var body = Unpooled.wrappedBuffer(frame.asReadOnlyByteBuffer());
    return channel.writeAndFlush(Unpooled.wrappedBuffer(Unpooled.copyInt(frame.size()), body));
  }
}
