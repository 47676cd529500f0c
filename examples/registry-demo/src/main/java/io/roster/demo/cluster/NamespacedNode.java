package io.roster.demo.cluster;

import io.roster.node.cli.Main;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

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
    // A killed node leaves its sockets behind.
    Files.deleteIfExists(socket(folder, host, LINK_PORT).getPath());
    Files.deleteIfExists(socket(folder, host, ADMIN_PORT).getPath());
    PortForward.open(socket(folder, host, LINK_PORT), new InetSocketAddress(host, LINK_PORT));
    PortForward.open(
        socket(folder, host, ADMIN_PORT), new InetSocketAddress(DemoCluster.LOOPBACK, ADMIN_PORT));
    Main.main(Arrays.copyOfRange(arguments, 2, arguments.length));
  }

  static UnixDomainSocketAddress socket(Path folder, String host, int port) {
    return UnixDomainSocketAddress.of(folder.resolve(host + "-" + port));
  }
}
