package io.roster.net.internal.detour;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/** Connects through the parent. Later handlers see no connection until the target has accepted. */
final class DetourDial extends ChannelOutboundHandlerAdapter {

  static final AttributeKey<SocketAddress> TARGET =
      AttributeKey.valueOf(DetourDial.class, "target");

  private static final int NO_ANSWER = -1;

  private final Detour detour;

  DetourDial(Detour detour) {
    this.detour = detour;
  }

  @Override
  public void connect(
      ChannelHandlerContext context, SocketAddress to, SocketAddress from, ChannelPromise promise) {
    if (!(to instanceof InetSocketAddress target) || !detour.covers(target)) {
      var unused = context.connect(to, from, promise);
      return;
    }
    var channel = context.channel();
    channel.attr(TARGET).set(target);
    var answer = new Answer(target, promise);
    channel.pipeline().addFirst(answer);
    answer.startTimeout(context, Detour.GRACE_MILLIS);
    // Also if the parent refuses, which says nothing about the target.
    channel.closeFuture().addListener(closed -> answer.giveUp());
    var unused = context.connect(Detour.local(detour.tcpPort()), from);
  }

  /** The bootstrap closes the channel when the promise fails. */
  private final class Answer extends ChannelInboundHandlerAdapter {
    private final InetSocketAddress target;
    private final ChannelPromise connected;

    Answer(InetSocketAddress target, ChannelPromise connected) {
      this.target = target;
      this.connected = connected;
    }

    void startTimeout(ChannelHandlerContext context, long graceMillis) {
      long millis = context.channel().config().getConnectTimeoutMillis() + graceMillis;
      var deadline = context.executor().schedule(this::giveUp, millis, TimeUnit.MILLISECONDS);
      connected.addListener(done -> deadline.cancel(false));
    }

    void giveUp() {
      connected.tryFailure(Detour.failure(NO_ANSWER, target));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      var unused = context.writeAndFlush(Unpooled.wrappedBuffer(detour.header(target)));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var bytes = (ByteBuf) message;
      if (!bytes.isReadable()) {
        bytes.release();
        return;
      }
      int answer = bytes.readByte();
      if (answer == Detour.CUT) {
        startTimeout(context, 0);
        channelRead(context, bytes);
      } else if (answer == Detour.CONNECTED && connected.trySuccess()) {
        context.pipeline().remove(this).fireChannelActive().fireChannelRead(bytes);
      } else {
        bytes.release();
        connected.tryFailure(Detour.failure(answer, target));
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {}

    @Override
    public void channelInactive(ChannelHandlerContext context) {}

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      connected.tryFailure(cause);
    }
  }
}
