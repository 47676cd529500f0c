package io.roster.testkit.cluster;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Ports below the ephemeral range, so that no connection takes one while its node restarts. */
public final class NodePorts {

  private final Map<String, Integer> ports = new HashMap<>();

  /** Always the same port for a name. The ports 100, 200 and 300 above it are the node's too. */
  public int of(String node) {
    while (!ports.containsKey(node)) {
      int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
      if (ports.values().stream().allMatch(other -> other % 100 != port % 100)
          && Stream.of(0, 100, 200, 300).allMatch(offset -> isFree(port + offset))) {
        ports.put(node, port);
      }
    }
    return ports.get(node);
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
