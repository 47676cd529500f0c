package io.roster.net.membership.internal.udp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.detour.Detour;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.Decryptor;
import io.roster.net.membership.internal.crypto.Encryptor;
import io.roster.net.membership.internal.crypto.Rejection;
import io.roster.net.membership.wire.KeyCodec;
import io.roster.net.membership.wire.KeyOrder;
import io.roster.net.membership.wire.MalformedGossip;
import io.roster.net.membership.wire.StreamCodec;
import io.roster.net.membership.wire.StreamMessage;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One gossip stream of length-prefixed frames. The accepting side first sends a plaintext
 * challenge; all later frames are encrypted.
 *
 * <p>An unauthenticated peer has a short deadline and a small frame limit, unless this node
 * requested its view. An authenticated peer has a deadline too, or it could hold the stream by
 * sending slowly.
 */
final class StreamHandler extends SimpleChannelInboundHandler<ByteBuf> {

  private static final Logger LOG = Loggers.of(StreamHandler.class);
  private static final int UNAUTHENTICATED_FRAME_MAX = 4_096;
  private static final int FRAME_MAX = 16 << 20;
  private static final String FRAMES = "frames";

  /** The total time of an authenticated stream, in stream timeouts. */
  private static final int MEMBER_TIMEOUTS = 5;

  private final long stream;
  private final StreamPort port;

  private final Conversation conversation;

  /** Sent when the challenge arrives; null on the accepting side. */
  private @Nullable StreamMessage first;

  private @Nullable Encryptor encryptor;
  private @Nullable Decryptor decryptor;
  private boolean authenticated;
  private @Nullable Future<?> deadline;

  /** Set by a rejection, so that frames from the same read are dropped too. */
  private boolean ended;

  StreamHandler(long stream, StreamPort port, @Nullable StreamMessage first) {
    this.stream = stream;
    this.port = port;
    this.first = first;
    this.conversation = first == null ? Conversation.accepted() : Conversation.beganWith(first);
  }

  void install(ChannelPipeline pipeline) {
    pipeline.addLast(new ReadTimeoutHandler(port.timeout.toMillis(), TimeUnit.MILLISECONDS));
    // An outgoing stream also needs time to connect.
    setDeadline(pipeline.channel(), stream < 0 ? 1 : 2);
    pipeline.channel().closeFuture().addListener(closed -> cancelDeadline());
    pipeline.addLast(FRAMES, frames(UNAUTHENTICATED_FRAME_MAX));
    pipeline.addLast(this);
  }

  void send(Channel channel, byte[] message, boolean last) {
    var current = encryptor;
    if (current == null) {
      return;
    }
    byte[] encrypted = current.encrypt(message);
    port.counters.bytesSent.add(4L + encrypted.length);
    var written = write(channel, encrypted);
    if (last) {
      written.addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    if (stream < 0) {
      byte[] challenge = port.ciphers.challenge();
      encryptor = port.ciphers.streamEncryptor(challenge, false);
      decryptor = port.ciphers.streamDecryptor(challenge, true);
      var unused = write(ctx.channel(), challenge);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
    if (ended) {
      return;
    }
    byte[] bytes = ByteBufUtil.getBytes(frame);
    var current = decryptor;
    if (current == null) {
      challenged(ctx, bytes);
      return;
    }
    switch (current.decrypt(bytes)) {
      case Decryptor.Message(byte[] message) -> {
        port.counters.bytesReceived.add(4L + bytes.length);
        boolean isFirst = !authenticated;
        authenticated = true;
        if (isFirst && stream < 0) {
          port.authenticated(stream);
        }
        decode(ctx, message);
        if (isFirst && !ended && ctx.channel().isActive()) {
          raiseLimits(ctx);
        }
      }
      case Decryptor.Rejected(Rejection why) -> reject(ctx, why);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    // A local close does not indicate a problem with the peer.
    if (stream > 0 && decryptor != null && !authenticated && port.isOpen(stream)) {
      port.unanswered(Detour.targetOf(ctx.channel()));
    }
    port.closed(stream, false);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof TooLongFrameException) {
      port.counters.reject(Rejection.OVERSIZED);
    } else if (!SocketErrors.isExternal(cause)) {
      LOG.error("cannot handle a gossip stream with {}", ctx.channel().remoteAddress(), cause);
    }
    var unused = ctx.close();
  }

  private void challenged(ChannelHandlerContext ctx, byte[] challenge) {
    var message = first;
    if (challenge.length != Ciphers.CHALLENGE || message == null) {
      reject(ctx, Rejection.NOT_GOSSIP);
      return;
    }
    first = null;
    encryptor = port.ciphers.streamEncryptor(challenge, true);
    decryptor = port.ciphers.streamDecryptor(challenge, false);
    if (conversation.expectsView()) {
      ctx.pipeline().replace(FRAMES, FRAMES, frames(FRAME_MAX));
    }
    send(ctx.channel(), StreamCodec.encode(message), false);
  }

  /**
   * Call this after the first message was handled: the replaced decoder immediately forwards the
   * later bytes that it has buffered.
   */
  private void raiseLimits(ChannelHandlerContext ctx) {
    ctx.pipeline().replace(FRAMES, FRAMES, frames(FRAME_MAX));
    setDeadline(ctx.channel(), MEMBER_TIMEOUTS);
  }

  private void setDeadline(Channel channel, int timeouts) {
    cancelDeadline();
    if (channel.isOpen()) {
      long millis = timeouts * port.timeout.toMillis();
      deadline =
          channel
              .eventLoop()
              .schedule(
                  () -> {
                    var unused = channel.close();
                  },
                  millis,
                  TimeUnit.MILLISECONDS);
    }
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  private void decode(ChannelHandlerContext ctx, byte[] message) {
    StreamMessage decoded;
    try {
      // Later messages may be large and should not be parsed twice.
      var command =
          conversation.expectsKeyCommand() ? KeyCodec.command(message) : Optional.<KeyOrder>empty();
      if (command.isPresent()) {
        conversation.acceptKeyCommand();
        port.keyCommand(stream, command.get());
        return;
      }
      decoded = StreamCodec.decode(message, () -> port.counters.reject(Rejection.LATER_VERSION));
      if (!conversation.accept(decoded)) {
        throw new MalformedGossip("unexpected message: " + decoded.getClass().getSimpleName());
      }
    } catch (MalformedGossip e) {
      reject(ctx, Rejection.MALFORMED);
      return;
    }
    port.received(stream, decoded);
  }

  private void reject(ChannelHandlerContext ctx, Rejection why) {
    ended = true;
    port.counters.reject(why);
    var unused = ctx.close();
  }

  private static ChannelFuture write(Channel channel, byte[] bytes) {
    return channel.writeAndFlush(
        Unpooled.wrappedBuffer(
            Unpooled.buffer(4).writeInt(bytes.length), Unpooled.wrappedBuffer(bytes)));
  }

  private static LengthFieldBasedFrameDecoder frames(int max) {
    return new LengthFieldBasedFrameDecoder(max, 0, 4, 0, 4);
  }
}
