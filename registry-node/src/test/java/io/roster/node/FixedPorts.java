package io.roster.node;

import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Ports below the ephemeral range, so that no other test gets one while it is closed. */
final class FixedPorts {

  private FixedPorts() {}

  static NodeOptions loopback(String name) {
    while (true) {
      int base = ThreadLocalRandom.current().nextInt(20_000, 32_000);
      var options = NodeOptions.loopback(name).withStore("memory").port(base);
      int admin = options.admin().getPort();
      if (IntStream.of(options.gossipPort(), options.linkPort(), admin, options.arbiterPort())
          .allMatch(FixedPorts::isFree)) {
        return options;
      }
    }
  }

  private static boolean isFree(int port) {
    var loopback = InetAddress.getLoopbackAddress();
    try (var _ = new ServerSocket(port, 1, loopback);
        var _ = new DatagramSocket(port, loopback)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
