package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.UnixChannel;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Sent;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkWire;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each test begins with an open connection whose event loop is held up. */
@Timeout(120)
class DirectWritesIT {
  private final Connector connector =
      new Connector(new Dialler.Client("c"), "c", LinkProbe.OPTIONS, 1);
  private final Socket peer = new Socket();
  private final CompletableFuture<Boolean> resume = new CompletableFuture<>();
  private final CompletableFuture<Thread> loop = new CompletableFuture<>();
  private final CompletableFuture<String> closed = new CompletableFuture<>();
  private LaneConnection lane;
  private int sent;

  @BeforeEach
  void connect() throws Exception {
    assumeTrue(Epoll.isAvailable());
    var accepted = new CompletableFuture<Channel>();
    Channel server =
        connector.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), accepted::complete);
    server.config().setAutoRead(true);
    peer.setSoTimeout(60_000);
    peer.connect(server.localAddress());
    lane = new LaneConnection(accepted.get(), LinkProbe.OPTIONS.limits(), 1);
    lane.channel.config().setOption(ChannelOption.SO_SNDBUF, 128 << 10);
    lane.execute(() -> lane.channel.pipeline().addLast(lane));
    lane.attach(_ -> {}, () -> {}, closed::complete);
    lane.open();
    lane.execute(
        () -> {
          loop.complete(Thread.currentThread());
          resume.join();
        });
    loop.join();
  }

  @AfterEach
  void stop() throws Exception {
    resume.complete(true);
    peer.close();
    connector.close();
  }

  private static ByteString payload(int number) {
    return ByteString.copyFromUtf8("%599d".formatted(number));
  }

  private void queue() {
    assertThat(lane.sendWithNext(Feature.NAMES, payload(sent++))).isEqualTo(new Sent.Queued());
  }

  private void writeUntilRefused() {
    while (lane.fill() == 0) {
      queue();
      lane.flush();
    }
  }

  private LinkMessage read() throws Exception {
    var in = new DataInputStream(peer.getInputStream());
    return LinkWire.decode(ByteString.copyFrom(in.readNBytes(in.readInt())));
  }

  private void assertAllArrive() throws Exception {
    for (int i = 0; i < sent; i++) {
      assertThat(((LinkMessage.Data) read()).payload()).isEqualTo(payload(i));
    }
  }

  @Test
  void a_frame_waits_for_the_next_and_neither_needs_the_event_loop() throws Exception {
    queue();
    assertThat(lane.movedBytes()).isZero();

    assertThat(lane.send(Feature.NAMES, payload(sent++), 0)).isEqualTo(new Sent.Queued());

    assertThat(lane.fill()).isZero();
    assertAllArrive();
  }

  @Test
  void frames_that_are_sent_at_once_need_no_event_loop_even_in_a_burst() throws Exception {
    var small = ByteString.copyFrom(new byte[8]);
    for (int i = 0; i < 50; i++) {
      assertThat(lane.sendAtOnce(Feature.NAMES, small)).isEqualTo(new Sent.Queued());
    }

    assertThat(lane.fill()).isZero();
    for (int i = 0; i < 50; i++) {
      assertThat(((LinkMessage.Data) read()).payload()).isEqualTo(small);
    }
  }

  @Test
  void more_than_a_packet_does_not_wait() throws Exception {
    queue();
    queue();
    queue();

    assertThat(lane.fill()).isZero();
    assertAllArrive();
  }

  @Test
  void a_large_frame_is_left_to_the_event_loop_and_is_not_overtaken() throws Exception {
    var large = ByteString.copyFrom(new byte[16 * DirectWrites.BYTES_MAX]);
    assertThat(lane.send(Feature.NAMES, large, 0)).isEqualTo(new Sent.Queued());
    queue();
    lane.flush();
    assertThat(lane.movedBytes()).isZero();

    resume.complete(true);

    assertThat(((LinkMessage.Data) read()).payload()).isEqualTo(large);
    assertAllArrive();
  }

  @Test
  void frames_keep_their_order_when_the_socket_is_full() throws Exception {
    writeUntilRefused();
    queue();
    lane.flush();

    resume.complete(true);

    assertAllArrive();
  }

  @Test
  void a_begun_frame_ends_before_the_lane_switches() throws Exception {
    lane.switchTo(new LaneConnection(new EmbeddedChannel(), LinkProbe.OPTIONS.limits(), 1));
    writeUntilRefused();

    resume.complete(true);

    assertAllArrive();
    assertThat(read()).isEqualTo(new LinkMessage.Switch());
  }

  @Test
  void a_failed_write_closes_the_connection() throws Exception {
    peer.setSoLinger(true, 0);
    peer.close();
    writeUntilRefused();

    resume.complete(true);

    assertThat(closed.get()).isNotEmpty();
  }

  @Test
  void netty_does_not_close_a_socket_during_a_write() throws Exception {
    var socket = ((UnixChannel) lane.channel).fd();
    synchronized (CloseGuard.lockOf(lane.channel)) {
      peer.close();
      resume.complete(true);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  closed.isDone()
                      || (!lane.channel.isActive()
                          && loop.get().getState() == Thread.State.BLOCKED));
      assertThat(socket.isOpen()).isTrue();
    }
    closed.join();
    assertThat(socket.isOpen()).isFalse();
  }
}
