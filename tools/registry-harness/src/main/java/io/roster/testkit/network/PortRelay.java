package io.roster.testkit.network;

import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Makes a TCP server that this JVM reaches available on a host of a {@link NetnsNetwork}.
 *
 * <p>A small JVM on that host forwards each connection to a Unix socket, which works across network
 * namespaces. This JVM forwards it to the server. So the machine's network does not change.
 */
public final class PortRelay implements AutoCloseable {

  private static final String READY = "ready";
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);
  private static final int BUFFER_BYTES = 16 * 1024;

  private final Path socket;
  private final ServerSocketChannel listener;
  private final JvmCluster jvms;

  private PortRelay(Path logs) throws IOException {
    // The path of a socket has at most about 100 bytes, so it cannot be in the log folder.
    this.socket = Files.createTempDirectory("roster-relay-").resolve("socket");
    this.listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    this.jvms = JvmCluster.open(logs, READY::equals);
  }

  /** Returns when {@code host} accepts connections on the port of {@code server}. */
  public static PortRelay open(NetnsNetwork network, int host, InetSocketAddress server, Path logs)
      throws InterruptedException {
    try {
      var relay = new PortRelay(logs);
      try {
        relay.start(network, host, server);
        return relay;
      } catch (IOException | InterruptedException | RuntimeException e) {
        relay.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the relay: " + e.getMessage(), e);
    }
  }

  private void start(NetnsNetwork network, int host, InetSocketAddress server)
      throws IOException, InterruptedException {
    listener.bind(UnixDomainSocketAddress.of(socket));
    startForwarding(listener, () -> Optional.of(server), () -> {});
    var arguments =
        List.of(network.address(host), String.valueOf(server.getPort()), socket.toString());
    var launch = JvmLaunch.of("relay", PortRelay.class.getName(), arguments);
    jvms.start(launch.withSmallJvm(32).withPlace(network.place(host))).awaitReady(READY_TIMEOUT);
  }

  /** The end in the namespace. Arguments: its address, its port, the Unix socket. */
  public static void main(String[] arguments) throws IOException {
    try (var listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1])));
      System.out.println(READY);
      forwardAll(listener, () -> Optional.of(UnixDomainSocketAddress.of(arguments[2])), () -> {});
    }
  }

  /** Forwards connections from TCP or a Unix socket, until the result is closed. */
  public static ServerSocketChannel listen(
      SocketAddress from, Supplier<Optional<SocketAddress>> target) {
    var family =
        from instanceof UnixDomainSocketAddress
            ? StandardProtocolFamily.UNIX
            : StandardProtocolFamily.INET;
    try {
      var listener = ServerSocketChannel.open(family).bind(from);
      startForwarding(listener, target, () -> {});
      return listener;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + from + ": " + e.getMessage(), e);
    }
  }

  /**
   * Forwards the connections of {@code listener} in the background, until it is closed.
   *
   * @param target supplies the address to which a new connection is forwarded. If it supplies none,
   *     the relay closes that connection
   * @param gate runs before each write, and can block to pause the traffic
   */
  static void startForwarding(
      ServerSocketChannel listener, Supplier<Optional<SocketAddress>> target, Runnable gate) {
    Thread.ofPlatform().daemon().name("relay").start(() -> forwardAll(listener, target, gate));
  }

  private static void forwardAll(
      ServerSocketChannel listener, Supplier<Optional<SocketAddress>> target, Runnable gate) {
    try {
      while (true) {
        var accepted = listener.accept();
        Thread.ofPlatform().daemon().start(() -> forward(accepted, target.get(), gate));
      }
    } catch (IOException e) {
      // The relay was closed.
    }
  }

  private static void forward(
      SocketChannel accepted, Optional<SocketAddress> target, Runnable gate) {
    try (accepted;
        var opened = SocketChannel.open(target.orElseThrow(ConnectException::new))) {
      Thread.ofPlatform().daemon().start(() -> copy(opened, accepted, gate));
      copy(accepted, opened, gate);
    } catch (IOException | UnresolvedAddressException e) {
      // The target is away. The caller sees its connection close.
    }
  }

  /** Closing {@code to} also ends the copy in the other direction. */
  private static void copy(SocketChannel from, SocketChannel to, Runnable gate) {
    try (to) {
      if (to.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
        to.setOption(StandardSocketOptions.TCP_NODELAY, true);
      }
      var buffer = ByteBuffer.allocate(BUFFER_BYTES);
      while (from.read(buffer.clear()) >= 0) {
        buffer.flip();
        gate.run();
        while (buffer.hasRemaining()) {
          to.write(buffer);
        }
      }
    } catch (IOException e) {
      // One end has closed the connection.
    }
  }

  @Override
  public void close() {
    try (jvms;
        listener) {
      Files.deleteIfExists(socket);
      Files.deleteIfExists(socket.getParent());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + socket, e);
    }
  }
}
