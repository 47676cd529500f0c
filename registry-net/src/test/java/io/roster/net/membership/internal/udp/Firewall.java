package io.roster.net.membership.internal.udp;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Drops the datagrams to peers that may not pass, and lets streams to them time out. */
record Firewall(Predicate<InetSocketAddress> passes) implements Outbound {

  @Override
  public void send(Channel socket, DatagramPacket datagram) {
    if (passes.test(datagram.recipient())) {
      NETWORK.send(socket, datagram);
    } else {
      datagram.release();
    }
  }

  @Override
  public ChannelFuture connect(Bootstrap stream, InetSocketAddress to) {
    if (passes.test(to)) {
      return NETWORK.connect(stream, to);
    }
    var timeout = stream.config().options().get(ChannelOption.CONNECT_TIMEOUT_MILLIS);
    var channel = stream.register().channel();
    var connecting = channel.newPromise();
    Runnable giveUp =
        () -> {
          connecting.setFailure(new ConnectTimeoutException("connection timed out: " + to));
          var _ = channel.close();
        };
    int millis = (Integer) Objects.requireNonNull(timeout);
    var _ = channel.eventLoop().schedule(giveUp, millis, TimeUnit.MILLISECONDS);
    return connecting;
  }
}
