package io.roster.demo.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Forwards connections between TCP and a Unix socket. A Unix socket is a file, so two of these
 * connect network namespaces without root.
 *
 * @param target is asked for each connection. If it is empty, the connection is closed
 */
record PortForward(ServerSocketChannel listener, Supplier<Optional<SocketAddress>> target)
    implements AutoCloseable {

  private static final int BUFFER_BYTES = 64 * 1024;

  static PortForward open(SocketAddress from, SocketAddress to) {
    return open(from, () -> Optional.of(to));
  }

  static PortForward open(SocketAddress from, Supplier<Optional<SocketAddress>> to) {
    var family =
        from instanceof UnixDomainSocketAddress
            ? StandardProtocolFamily.UNIX
            : StandardProtocolFamily.INET;
    try {
      var forward = new PortForward(ServerSocketChannel.open(family).bind(from), to);
      background(forward::acceptAll);
      return forward;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + from + ": " + e.getMessage(), e);
    }
  }

  int port() {
    return listener.socket().getLocalPort();
  }

  private void acceptAll() throws IOException {
    while (true) {
      var accepted = listener.accept();
      background(() -> serve(accepted));
    }
  }

  private void serve(SocketChannel accepted) throws IOException {
    var to = target.get();
    if (to.isEmpty()) {
      accepted.close();
      return;
    }
    try (accepted;
        var onward = SocketChannel.open(to.get())) {
      for (var channel : List.of(accepted, onward)) {
        if (channel.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
          channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        }
      }
      background(() -> copy(accepted, onward));
      copy(onward, accepted);
    }
  }

  /** The end of either direction closes the connection. */
  private static void copy(SocketChannel from, SocketChannel to) throws IOException {
    try (to) {
      var buffer = ByteBuffer.allocate(BUFFER_BYTES);
      while (from.read(buffer.clear()) >= 0) {
        to.write(buffer.flip());
      }
    }
  }

  private interface Io {
    void run() throws IOException;
  }

  private static void background(Io work) {
    Runnable untilClosed =
        () -> {
          try {
            work.run();
          } catch (IOException e) {
            // A socket was closed. The peer sees that its connection ends.
          }
        };
    Thread.ofPlatform().daemon().name("port-forward").start(untilClosed);
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
