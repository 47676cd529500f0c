package io.roster.net.transport.internal.netty;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.roster.net.tls.Certificates;

/**
 * Copies bytes from one connection of a relay to the other. It reads only while the other is
 * writable, so a relay buffers little. Both share one event loop.
 *
 * <p>Forwarding frames over the relay's own links would need a second implementation of ordering,
 * flow control and link events, and a slow target would fill the buffers of the relay's own
 * traffic.
 */
final class Splice extends ChannelInboundHandlerAdapter {

  private final Channel other;

  private Splice(Channel other) {
    this.other = other;
  }

  /**
   * Returns a handler that splices its connection to {@code inbound} once it is active.
   *
   * @param accept queues the task that completes the handshake of {@code inbound}
   */
  static ChannelHandler onceActive(Channel inbound, Runnable accept) {
    inbound.config().setAutoRead(false);
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void handlerAdded(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
          channelActive(context);
        }
      }

      @Override
      public void channelActive(ChannelHandlerContext context) {
        accept.run();
        context
            .executor()
            .execute(
                () -> {
                  pass(inbound, context.channel());
                  pass(context.channel(), inbound);
                });
      }
    };
  }

  private static void pass(Channel from, Channel to) {
    if (!from.isActive()) {
      var unused = to.close();
      return;
    }
    // Heartbeats are end to end. Keep-alive frees the relay if both ends have failed.
    from.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    from.pipeline().removeLast();
    from.pipeline().replace(FrameDecoder.class, "splice", new Splice(to));
    from.config().setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    var unused = other.write(bytes, other.voidPromise());
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    other.flush();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    other.config().setAutoRead(context.channel().isWritable());
  }

  /** The dialler sees only the relay's certificate, so the relay checks the target's. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent done
        && done.isSuccess()
        && !Certificates.isNode(context.pipeline().get(SslHandler.class).engine().getSession())) {
      var unused = context.close();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    var unused =
        other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }

  /** Forwards a reset, so that no data arrives after an abort. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (other.isOpen()) {
      other.config().setOption(ChannelOption.SO_LINGER, 0);
      var unused = other.close();
    }
    var unused = context.close();
  }
}
