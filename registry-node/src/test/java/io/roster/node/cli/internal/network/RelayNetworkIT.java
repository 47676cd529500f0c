package io.roster.node.cli.internal.network;

import static io.roster.net.internal.detour.Detour.local;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.roster.net.internal.detour.Detour;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node {@code a} dials node {@code b}. A slow machine can only make a silence more silent. */
@Timeout(300)
class RelayNetworkIT {

  private static final int PATIENT_MILLIS = 120_000;
  private static final int SILENCE_MILLIS = 150;

  /** Only identifies {@code a}. Nothing is sent to it. */
  private static final int PORT_OF_A = 1;

  private final Closer resources = Closer.create();
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final ServerSocket b = listen();
  private final RelayNetwork network = open(PORT_OF_A, b.getLocalPort());
  private final Detour a = detour(network, "a");

  RelayNetworkIT() throws IOException {}

  @AfterEach
  void close() throws IOException {
    resources.close();
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Test
  void a_cut_loses_no_data_even_beyond_what_the_relay_holds() throws Exception {
    var near = dial(b, PATIENT_MILLIS);
    var far = accept(b);
    byte[] data = new byte[3 * RelayedConnection.HELD_BYTES_MAX];
    new Random(1).nextBytes(data);

    split();
    far.getOutputStream().write(7);
    var writing =
        new FutureTask<>(
            () -> {
              near.getOutputStream().write(data);
              return data.length;
            });
    Thread.startVirtualThread(writing);
    assertSilent(far);
    assertSilent(near);
    network.heal();

    assertThat(far.getInputStream().readNBytes(data.length)).isEqualTo(data);
    assertThat(near.getInputStream().read()).isEqualTo(7);
  }

  @Test
  void a_close_waits_for_the_heal_even_of_the_other_direction() throws IOException {
    var near = dial(b, PATIENT_MILLIS);
    var far = accept(b);

    network.cut((from, _) -> from.equals("b"));
    near.close();
    assertSilent(far);
    network.heal();

    assertThat(far.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void a_reset_waits_for_the_heal() throws IOException {
    var near = dial(b, PATIENT_MILLIS);
    var far = accept(b);

    split();
    far.getOutputStream().write(7);
    far.setSoLinger(true, 0);
    far.close();
    assertSilent(near);
    network.heal();

    assertThatThrownBy(near.getInputStream()::readAllBytes).isInstanceOf(SocketException.class);
  }

  @Test
  void a_closed_port_refuses_but_not_across_a_cut() throws Exception {
    // An open connection keeps other tests from getting the port.
    var _ = dial(b, PATIENT_MILLIS);
    var _ = accept(b);
    b.close();
    assertThatThrownBy(() -> dial(b, PATIENT_MILLIS)).isInstanceOf(ConnectException.class);
    assertThat(connect(PATIENT_MILLIS).await().cause())
        .hasMessageStartingWith("Connection refused");

    split();

    assertThatThrownBy(() -> dial(b, SILENCE_MILLIS)).isInstanceOf(SocketTimeoutException.class);
    assertThat(connect(SILENCE_MILLIS).await().cause()).hasMessageContaining("timed out");
    assertThat(events).isEmpty();
  }

  @Test
  void a_connection_that_began_during_a_cut_opens_with_the_heal() throws Exception {
    split();
    var connecting = connect(PATIENT_MILLIS);
    b.setSoTimeout(SILENCE_MILLIS);
    assertThatThrownBy(b::accept).isInstanceOf(SocketTimeoutException.class);
    assertThat(connecting.isDone()).isFalse();
    assertThat(events).isEmpty();

    network.heal();
    accept(b).getOutputStream().write('x');

    assertThat(List.of(events.take(), events.take())).containsExactly("active", "x");
    assertThat(Detour.targetOf(connecting.sync().channel())).isEqualTo(local(b.getLocalPort()));
  }

  @Test
  void a_cut_spares_the_ports_of_others() throws IOException {
    var other = listen();
    split();

    assertThat(dial(other, PATIENT_MILLIS).getPort()).isEqualTo(other.getLocalPort());
  }

  @Test
  void datagrams_keep_their_sender_and_are_dropped_in_one_direction() throws Exception {
    var udp = bootstrap(_ -> {}).channel(NioDatagramChannel.class);
    var first = udp.bind(local(0)).sync().channel();
    var second = first;
    while ((port(first) - port(second)) % 100 == 0) {
      second = udp.bind(local(0)).sync().channel();
    }
    var relay = open(port(first), port(second));
    detour(relay, "a").divertDatagrams(first);
    detour(relay, "b").divertDatagrams(second);
    var judged = new LinkedBlockingQueue<String>();

    relay.cut((from, _) -> judged.add(from) && from.equals("a"));
    send(first, second, "lost");
    assertThat(judged.take()).isEqualTo("a");
    send(second, first, "back");
    assertThat(nextDatagram()).isEqualTo("back from " + port(second));
    relay.heal();
    send(first, second, "healed");

    assertThat(nextDatagram()).isEqualTo("healed from " + port(first));
  }

  @Test
  void the_relay_reaches_only_its_nodes() throws IOException {
    int other = listen().getLocalPort();
    while (a.peerPorts().contains(other)) {
      other = listen().getLocalPort();
    }
    var mistaken = new Detour(a.tcpPort(), a.udpPort(), PORT_OF_A, List.of(other));
    var target = local(other);

    assertThatThrownBy(
            () -> mistaken.connect(resources.register(new Socket()), target, PATIENT_MILLIS))
        .hasMessage("connection timed out: " + target);
  }

  @Test
  void a_connection_beyond_the_limit_fails_until_another_ends() throws IOException {
    var near = dial(b, PATIENT_MILLIS);
    var far = accept(b);
    for (int open = 1; open < RelayNetwork.CONNECTIONS_MAX; open++) {
      var _ = dial(b, PATIENT_MILLIS);
      var _ = accept(b);
    }

    assertThatThrownBy(() -> dial(b, PATIENT_MILLIS))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(ConnectException.class);
    near.close();
    far.close();

    await()
        .atMost(Duration.ofMillis(PATIENT_MILLIS))
        .ignoreExceptions()
        .until(() -> dial(b, PATIENT_MILLIS).isConnected());
  }

  @Test
  void attempts_to_reach_a_paused_node_leave_room_for_the_others() throws IOException {
    var paused = listen();
    while ((paused.getLocalPort() - b.getLocalPort()) % 100 == 0) {
      paused = listen();
    }
    var ports = Map.of("a", PORT_OF_A, "b", b.getLocalPort(), "c", paused.getLocalPort());
    try (var relay = RelayNetwork.open(ports);
        var healthy = new Socket()) {
      var dialler = detour(relay, "a");
      for (int i = 0; i < 7 * RelayNetwork.CONNECTIONS_MAX; i++) {
        try (var attempt = new Socket()) {
          dialler.connect(attempt, local(paused.getLocalPort()), PATIENT_MILLIS);
          var _ = accept(paused);
        } catch (IOException _) {
          // Beyond the limit.
        }
      }

      dialler.connect(healthy, local(b.getLocalPort()), PATIENT_MILLIS);
      healthy.getOutputStream().write(7);

      assertThat(accept(b).getInputStream().read()).isEqualTo(7);
    }
  }

  @Test
  void closing_the_network_ends_its_connections_during_a_cut() throws IOException {
    var _ = dial(b, PATIENT_MILLIS);
    var far = accept(b);
    split();

    network.close();

    try {
      assertThat(far.getInputStream().read()).isEqualTo(-1);
    } catch (SocketException e) {
      assertThat(e).hasMessageContaining("reset");
    }
  }

  @Test
  void bad_sides_and_ports_are_named() {
    assertThatThrownBy(() -> network.split(List.of(List.of("a"), List.of("x"))))
        .hasMessageEndingWith("got: x");
    assertThatThrownBy(() -> network.split(List.of(List.of("a"), List.of("a"))))
        .hasMessageStartingWith("expected a once");
    assertThatThrownBy(() -> open(7001, 7101)).hasMessageContaining("share no port");
    assertThatThrownBy(() -> Detour.parse("on")).hasMessageEndingWith("expected ports, got: on");
  }

  private void split() {
    network.split(List.of(List.of("a"), List.of("b")));
  }

  private RelayNetwork open(int portOfA, int portOfB) throws IOException {
    var opened = RelayNetwork.open(Map.of("a", portOfA, "b", portOfB));
    resources.register(opened::close);
    return opened;
  }

  private static Detour detour(RelayNetwork network, String node) {
    return Detour.parse(network.jvmOption(node).replaceFirst(".*=", ""));
  }

  private ServerSocket listen() throws IOException {
    return resources.register(new ServerSocket(0, 50, local(0).getAddress()));
  }

  private Socket dial(ServerSocket to, int timeoutMillis) throws IOException {
    var socket = resources.register(new Socket());
    socket.setSoTimeout(PATIENT_MILLIS);
    a.connect(socket, local(to.getLocalPort()), timeoutMillis);
    return socket;
  }

  private Socket accept(ServerSocket server) throws IOException {
    server.setSoTimeout(PATIENT_MILLIS);
    var socket = resources.register(server.accept());
    socket.setSoTimeout(PATIENT_MILLIS);
    return socket;
  }

  private static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(SILENCE_MILLIS);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(PATIENT_MILLIS);
  }

  private ChannelFuture connect(int timeoutMillis) {
    return bootstrap(a::divertConnection)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
        .connect(local(b.getLocalPort()));
  }

  private static void send(Channel from, Channel to, String text) {
    var _ =
        from.writeAndFlush(new DatagramPacket(Unpooled.copiedBuffer(text, UTF_8), local(port(to))));
  }

  private String nextDatagram() throws InterruptedException {
    String event = events.take();
    return event.equals("active") ? nextDatagram() : event;
  }

  private static int port(Channel channel) {
    return ((InetSocketAddress) channel.localAddress()).getPort();
  }

  private Bootstrap bootstrap(Consumer<Channel> setup) {
    return new Bootstrap()
        .group(loop)
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                setup.accept(channel);
                channel.pipeline().addLast(new Recorder());
              }
            });
  }

  private final class Recorder extends SimpleChannelInboundHandler<Object> {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      events.add("active");
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      events.add("inactive");
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
      if (message instanceof DatagramPacket packet) {
        events.add(packet.content().toString(UTF_8) + " from " + packet.sender().getPort());
      } else if (message instanceof ByteBuf bytes && bytes.isReadable()) {
        events.add(bytes.toString(UTF_8));
      }
    }
  }
}
