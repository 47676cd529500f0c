package io.roster.net.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.Transport;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.RefusalCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkTableTest {

  private static final NodeId SELF = new NodeId(new NodeName("a"), 1);
  private static final NodeId PEER = new NodeId(new NodeName("b"), 1);
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  /** When a network returns, the first packet is often lost, and TCP repeats it after a second. */
  @Test
  void the_first_dials_give_up_soon_and_later_ones_leave_a_slow_network_its_time()
      throws InterruptedException {
    var patiences = new LinkedBlockingQueue<Duration>();
    var table =
        new LinkTable(
            SELF,
            LinkProbe.OPTIONS,
            (address, patience, hello, expected, outcome) -> {
              patiences.add(patience);
              outcome.onFailed(RefusalCode.OTHER, "the network is down");
            },
            (from, data) -> {});
    try {
      table.want(PEER, ADDRESS);

      var first = new ArrayList<Long>();
      while (first.size() < 7) {
        first.add(patiences.poll(5, TimeUnit.SECONDS).toMillis());
      }

      assertThat(first).containsExactly(300L, 600L, 1200L, 2400L, 4800L, 9600L, 10_000L);
    } finally {
      table.close().join();
    }
  }

  /** The peer may go on believing in the link, and then refuses any other. */
  @Test
  void a_peer_that_was_given_up_and_is_back_hears_which_link_was_lost()
      throws InterruptedException {
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    var hellos = new LinkedBlockingQueue<Hello>();
    var table =
        new LinkTable(
            SELF,
            LinkProbe.OPTIONS,
            (address, patience, hello, expected, outcome) -> hellos.add(hello),
            (from, data) -> {});
    try {
      offer(table, loops, new LaneInfo(7, 0, 2, Optional.empty()));
      offer(table, loops, new LaneInfo(7, 1, 2, Optional.empty()));

      var down = new CountDownLatch(1);
      table.listen(
          new Transport.LinkListener() {
            @Override
            public void onUp(NodeId peer) {}

            @Override
            public void onDown(NodeId peer) {
              down.countDown();
            }
          });
      table.forget(PEER.name(), PEER.incarnation(), "gossip has seen it go");
      assertThat(down.await(5, TimeUnit.SECONDS)).isTrue();
      table.want(PEER, ADDRESS);

      assertThat(hellos.poll(5, TimeUnit.SECONDS).laneInfo().lostLink()).contains(7L);
    } finally {
      table.close().orTimeout(5, TimeUnit.SECONDS).join();
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  private static void offer(LinkTable table, EventLoopGroup loops, LaneInfo laneInfo)
      throws InterruptedException {
    var channel = new NioSocketChannel();
    loops.register(channel).sync();
    var refusal = new CompletableFuture<Optional<Refused>>();
    var hello = new Hello(1, 1, "test", new Dialler.Node(PEER), laneInfo, ByteString.EMPTY);
    table.onProven(
        hello, new LaneConnection(channel, LinkOptions.Limits.DEFAULT, 1), refusal::complete);
    assertThat(refusal.join()).isEmpty();
  }
}
