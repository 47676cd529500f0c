package io.roster.net.internal.detour;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;

/** Sends datagrams through the parent, and restores the senders of those that it forwards. */
final class DetourDatagrams extends ChannelDuplexHandler {

  private final Detour detour;
  private final InetSocketAddress parent;

  DetourDatagrams(Detour detour) {
    this.detour = detour;
    this.parent = Detour.local(detour.udpPort());
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    var datagram = (DatagramPacket) message;
    if (detour.covers(datagram.recipient())) {
      var header = Unpooled.wrappedBuffer(detour.header(datagram.recipient()));
      datagram = new DatagramPacket(Unpooled.wrappedBuffer(header, datagram.content()), parent);
    }
    var unused = context.write(datagram, promise);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var datagram = (DatagramPacket) message;
    var bytes = datagram.content();
    if (datagram.sender().equals(parent) && bytes.isReadable(Detour.HEADER_BYTES)) {
      var sender = Detour.local(bytes.readUnsignedShort());
      datagram = new DatagramPacket(bytes, Detour.local(bytes.readUnsignedShort()), sender);
    }
    context.fireChannelRead(datagram);
  }
}
