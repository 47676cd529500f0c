package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ClosedPortIT {

  @Test
  void a_closed_port_is_a_refusal() throws Exception {

    var threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (var closed = new Socket()) {
      // Bound but not listening, so that no other test can take the port.
      closed.bind(GossipNodes.loopback(0));
      var connecting =
          new Bootstrap()
              .group(threads)
              .channel(NioSocketChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(GossipNodes.loopback(closed.getLocalPort()));

      assertThat(connecting.await(GossipNodes.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
      assertThat(SocketErrors.isRefused(connecting.cause())).isTrue();
    } finally {
      threads.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }
  }

  static Stream<Exception> silences() {
    return Stream.of(
        // ETIMEDOUT as the JDK and Netty report it.
        new ConnectException("Connection timed out"),
        new ConnectException("Connection timed out: /192.0.2.1:7001"),
        new ConnectTimeoutException("connection timed out after 2000 ms: /192.0.2.1:7001"),
        new NoRouteToHostException("No route to host"));
  }

  @ParameterizedTest
  @MethodSource("silences")
  void a_timeout_is_not_a_refusal(Exception failure) {
    assertThat(SocketErrors.isRefused(failure)).isFalse();
  }
}
