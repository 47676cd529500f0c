package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.options.LinkOptions;
import io.roster.net.options.LinkTimes;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.LinkMessage.Accepted;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Heartbeat;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Proof;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.LinkWire;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A peer that connects and then sends nothing, like a frozen machine. */
@Timeout(60)
class SilentPeerIT {

  private static final LinkOptions FAST_HEARTBEATS =
      LinkProbe.OPTIONS.withTimes(
          new LinkTimes(
              Duration.ofMillis(50),
              3,
              Duration.ofSeconds(10),
              Duration.ofMillis(20),
              Duration.ofMillis(200)));

  private static Socket lane(LinkProbe node, int lane) throws Exception {
    var socket = new Socket();
    socket.setSoTimeout(20_000);
    socket.connect(node.transport.localAddress());
    var hello =
        LinkWire.encode(
            new Hello(
                ClusterFeature.OLDEST,
                ClusterFeature.NEWEST,
                "test",
                new Dialler.Node(new NodeId(new NodeName("frozen"), 9)),
                new LaneInfo(77, lane, 2, Optional.empty()),
                Handshake.nonce(),
                new Route.Direct(),
                1 << 20));
    write(socket, hello);
    var challenge = read(socket);
    var mac =
        FAST_HEARTBEATS
            .cookie()
            .prove(Handshake.DIALLER, hello.toByteArray(), challenge.toByteArray());
    write(socket, LinkWire.encode(new Proof(ByteString.copyFrom(mac))));
    assertThat(LinkWire.decode(read(socket))).isInstanceOf(Accepted.class);
    return socket;
  }

  private static void write(Socket socket, ByteString frame) throws IOException {
    var out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(frame.size());
    out.write(frame.toByteArray());
    out.flush();
  }

  private static ByteString read(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    var bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return ByteString.copyFrom(bytes);
  }

  @Test
  void the_link_is_aborted_after_missed_heartbeats() throws Exception {
    try (var node = LinkProbe.start("a", 1, FAST_HEARTBEATS);
        var control = lane(node, 0);
        var data = lane(node, 1)) {
      assertThat(node.next()).isEqualTo("up frozen#9");

      assertThat(LinkWire.decode(read(control))).isEqualTo(new Heartbeat());

      assertThat(node.next()).isEqualTo("down frozen#9");
      // After a graceful close, buffered frames could still arrive much later.
      assertThatThrownBy(data.getInputStream()::readAllBytes).hasMessage("Connection reset");
    }
  }

  @Test
  void a_link_is_up_only_when_all_its_lanes_are() throws Exception {
    try (var node = LinkProbe.start("a", 1, FAST_HEARTBEATS);
        var _ = lane(node, 0)) {
      assertThat(node.transport.peers()).isEmpty();

      try (var _ = lane(node, 1)) {
        assertThat(node.next()).isEqualTo("up frozen#9");
      }
      assertThat(node.next()).isEqualTo("down frozen#9");
    }
  }

  @ParameterizedTest
  @CsvSource({"6, true", "30, false"})
  void tcp_retransmits_each_second_unless_it_would_give_up_before_the_heartbeats(
      int missedMax, boolean isLimited) throws Exception {
    var second = Duration.ofSeconds(1);
    var options =
        LinkProbe.OPTIONS.withTimes(new LinkTimes(second, missedMax, second, second, second));
    var connector =
        new Connector(new Dialler.Node(new NodeId(new NodeName("a"), 1)), "a", options, 1);
    try (var socket = new Socket()) {
      var accepted = new CompletableFuture<Channel>();
      var server =
          connector.bind(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), accepted::complete);
      server.config().setAutoRead(true);
      socket.connect(server.localAddress());

      assertThat(accepted.get().isOpen()).isTrue();
      if (Epoll.isAvailable() && Files.exists(Path.of("/proc/sys/net/ipv4/tcp_rto_max_ms"))) {
        int millis = accepted.get().config().getOption(Connector.TCP_RTO_MAX_MS);
        assertThat(millis == 1_000).isEqualTo(isLimited);
      }
    } finally {
      connector.close();
    }
  }
}
