package io.roster.net.membership.internal.udp;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.internal.crypto.Decryptor;
import io.roster.net.membership.internal.crypto.Encryptor;
import io.roster.net.membership.internal.crypto.Rejection;
import io.roster.net.membership.wire.MalformedGossip;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.PacketCodec;
import java.net.InetSocketAddress;
import java.util.function.BiConsumer;
import org.slf4j.Logger;

/** Sends and receives encrypted datagrams. Confined to the gossip thread. */
final class DatagramPort extends SimpleChannelInboundHandler<DatagramPacket> {

  private static final Logger LOG = Loggers.of(DatagramPort.class);

  private final Encryptor encryptor;
  private final Decryptor decryptor;
  private final Outbound outbound;
  private final GossipCounters counters;
  private final BiConsumer<InetSocketAddress, Packet> receiver;

  DatagramPort(
      Encryptor encryptor,
      Decryptor decryptor,
      Outbound outbound,
      GossipCounters counters,
      BiConsumer<InetSocketAddress, Packet> receiver) {
    this.encryptor = encryptor;
    this.decryptor = decryptor;
    this.outbound = outbound;
    this.counters = counters;
    this.receiver = receiver;
  }

  void send(Channel channel, InetSocketAddress to, Packet packet) {
    byte[] encrypted = encryptor.encrypt(PacketCodec.encode(packet));
    counters.datagramsSent.increment();
    counters.bytesSent.add(encrypted.length);
    outbound.send(channel, new DatagramPacket(Unpooled.wrappedBuffer(encrypted), to));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket datagram) {
    var source = datagram.sender();
    byte[] bytes = ByteBufUtil.getBytes(datagram.content());
    switch (decryptor.decrypt(bytes)) {
      case Decryptor.Message(byte[] message) -> {
        counters.datagramsReceived.increment();
        counters.bytesReceived.add(bytes.length);
        decode(source, message);
      }
      case Decryptor.Rejected(Rejection why) -> counters.reject(why);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    // An ICMP error must not close the port.
    if (SocketErrors.isExternal(cause)) {
      counters.reject(Rejection.MALFORMED);
    } else {
      LOG.error("cannot handle a gossip datagram", cause);
    }
  }

  private void decode(InetSocketAddress source, byte[] message) {
    Packet packet;
    try {
      packet = PacketCodec.decode(message, () -> counters.reject(Rejection.LATER_VERSION));
    } catch (MalformedGossip e) {
      counters.reject(Rejection.MALFORMED);
      return;
    }
    receiver.accept(source, packet);
  }
}
