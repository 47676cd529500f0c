package io.roster.demo.cluster;

import io.roster.testkit.network.PortRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Forwards connections between TCP and a Unix socket. A Unix socket is a file, so two of these
 * connect network namespaces without root.
 */
record PortForward(ServerSocketChannel listener) implements AutoCloseable {

  static PortForward open(SocketAddress from, SocketAddress to) {
    return open(from, () -> Optional.of(to));
  }

  /** Asks {@code to} for each connection, and closes the connection if the answer is empty. */
  static PortForward open(SocketAddress from, Supplier<Optional<SocketAddress>> to) {
    var family =
        from instanceof UnixDomainSocketAddress
            ? StandardProtocolFamily.UNIX
            : StandardProtocolFamily.INET;
    try {
      var listener = ServerSocketChannel.open(family).bind(from);
      PortRelay.startForwarding(listener, to, () -> {});
      return new PortForward(listener);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + from + ": " + e.getMessage(), e);
    }
  }

  int port() {
    return listener.socket().getLocalPort();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
