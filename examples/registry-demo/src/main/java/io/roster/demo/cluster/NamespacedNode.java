package io.roster.demo.cluster;

import io.roster.node.cli.Main;
import io.roster.testkit.network.PortRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** {@code roster node} in a network namespace. Unix sockets lead to its link and admin ports. */
final class NamespacedNode {

  static final int GOSSIP_PORT = 7001;
  static final int LINK_PORT = 7101;
  static final int ADMIN_PORT = 7201;

  private NamespacedNode() {}

  /** Arguments: the folder for the sockets, the node's address, then those of {@code roster}. */
  public static void main(String[] arguments) throws IOException {
    var folder = Path.of(arguments[0]);
    var host = arguments[1];
    forward(folder, host, new InetSocketAddress(host, LINK_PORT));
    forward(folder, host, new InetSocketAddress(DemoCluster.LOOPBACK, ADMIN_PORT));
    Main.main(Arrays.copyOfRange(arguments, 2, arguments.length));
  }

  private static void forward(Path folder, String host, InetSocketAddress to) throws IOException {
    var socket = socket(folder, host, to.getPort());
    // A killed node leaves its sockets behind.
    Files.deleteIfExists(socket.getPath());
    PortRelay.listen(socket, () -> Optional.of(to));
  }

  static UnixDomainSocketAddress socket(Path folder, String host, int port) {
    return UnixDomainSocketAddress.of(folder.resolve(host + "-" + port));
  }
}
