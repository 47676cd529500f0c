package io.roster.net.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LaneTest {

  /** Gossip and the system may find out about a lost peer at the same moment. */
  @Test
  void dropping_a_lane_whose_connection_is_closed_tells_that_it_has_ended()
      throws InterruptedException {
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try {
      var channel = new NioSocketChannel();
      loops.register(channel).sync();
      channel.close().sync();
      var ended = new CountDownLatch(1);

      new LaneConnection(channel, LinkOptions.Limits.DEFAULT, 1).drop("silent", ended::countDown);

      assertThat(ended.await(5, TimeUnit.SECONDS)).isTrue();
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}
