package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.roster.net.options.LinkOptions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LaneConnectionTest {

  /** Gossip and TCP may detect a lost peer at the same time. */
  @Test
  void aborting_a_closed_connection_completes() throws InterruptedException {
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try {
      var channel = new NioSocketChannel();
      loops.register(channel).sync();
      channel.close().sync();

      var stopped = new LaneConnection(channel, LinkOptions.Limits.DEFAULT, 1).stop("silent", true);

      assertThat(stopped).succeedsWithin(5, TimeUnit.SECONDS);
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}
