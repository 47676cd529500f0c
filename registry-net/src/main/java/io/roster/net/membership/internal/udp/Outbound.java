package io.roster.net.membership.internal.udp;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;

/** How gossip reaches other hosts. Called on the gossip thread. */
interface Outbound {

  Outbound NETWORK = new Outbound() {};

  /** A failed send counts as packet loss. */
  default void send(Channel socket, DatagramPacket datagram) {
    var unused = socket.writeAndFlush(datagram, socket.voidPromise());
  }

  default ChannelFuture connect(Bootstrap stream, InetSocketAddress to) {
    return stream.connect(to);
  }
}
