package io.roster.net.membership.internal.udp;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.roster.net.internal.detour.Detour;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A UDP and a TCP socket on the same port number. */
record Sockets(Channel server, Channel datagrams) {

  /** For port 0: the system may choose a TCP port whose UDP port is in use. */
  private static final int TRIES = 16;

  private static final int DATAGRAM_BYTES_MAX = 65_535;
  private static final int RECEIVE_BUFFER = 1 << 20;

  /**
   * The allocator's default is one. A starved node would then serve all its streams between two
   * queued probes.
   */
  private static final int DATAGRAMS_PER_READ = 128;

  static Sockets bind(EventLoop loop, InetSocketAddress address, ChannelHandler acceptor)
      throws IOException {
    for (int tries = TRIES; ; tries--) {
      try {
        return bindBoth(loop, address, acceptor);
      } catch (BindException e) {
        if (address.getPort() != 0 || tries == 0) {
          throw e;
        }
      }
    }
  }

  int port() {
    return ((InetSocketAddress) datagrams.localAddress()).getPort();
  }

  /** The address for the self-ping, which must not leave the host. */
  InetSocketAddress own() {
    var bound = (InetSocketAddress) datagrams.localAddress();
    return bound.getAddress().isAnyLocalAddress()
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), bound.getPort())
        : bound;
  }

  void startReading(ChannelHandler datagramHandler) {
    server.config().setAutoRead(true);
    datagrams.pipeline().addLast(datagramHandler);
    datagrams.config().setAutoRead(true);
  }

  void close() {
    var unused = datagrams.close();
    var unusedFuture = server.close();
  }

  private static Sockets bindBoth(
      EventLoop loop, InetSocketAddress address, ChannelHandler acceptor) throws IOException {

    var server =
        open(
            new ServerBootstrap()
                .group(loop, loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator())
                .childHandler(acceptor)
                .bind(address),
            address);
    var same =
        new InetSocketAddress(
            address.getAddress(), ((InetSocketAddress) server.localAddress()).getPort());
    try {
      var datagrams =
          open(
              new Bootstrap()
                  .group(loop)
                  .channel(NioDatagramChannel.class)
                  .option(ChannelOption.AUTO_READ, false)
                  .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER)
                  .option(
                      ChannelOption.RECVBUF_ALLOCATOR,
                      new FixedRecvByteBufAllocator(DATAGRAM_BYTES_MAX)
                          .maxMessagesPerRead(DATAGRAMS_PER_READ))
                  .handler(new ChannelInboundHandlerAdapter())
                  .bind(same),
              same);
      Detour.OF_THIS_JVM.ifPresent(detour -> detour.divertDatagrams(datagrams));
      return new Sockets(server, datagrams);
    } catch (IOException e) {
      server.close().awaitUninterruptibly();
      throw e;
    }
  }

  private static Channel open(ChannelFuture binding, InetSocketAddress address) throws IOException {
    binding.awaitUninterruptibly();
    if (binding.isSuccess()) {
      return binding.channel();
    }
    var cause = binding.cause();
    if (cause instanceof BindException && String.valueOf(cause.getMessage()).contains("in use")) {
      throw new BindException("expected a free gossip port, got: " + address + " is in use");
    }
    throw new IOException("cannot open the gossip port " + address + ": " + cause, cause);
  }
}
