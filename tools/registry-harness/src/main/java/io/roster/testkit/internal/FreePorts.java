package io.roster.testkit.internal;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Ports below the ephemeral range, so that no connection takes one while its node restarts. */
public final class FreePorts {

  private static final int TRIES = 10_000;

  private final Map<String, Integer> ports = new HashMap<>();

  /** Always the same port for a name. Those 100, 200, 300 and 400 above it are the node's too. */
  public int of(String node) {
    for (int tries = 0; !ports.containsKey(node); tries++) {
      if (tries == TRIES) {
        throw new IllegalStateException("expected free ports for node " + node + ", got: none");
      }
      int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
      if (ports.values().stream().allMatch(other -> other % 100 != port % 100)
          && areFreeFrom(port)) {
        ports.put(node, port);
      }
    }
    return ports.get(node);
  }

  /** Whether all ports of a node with this gossip port are free. */
  public static boolean areFreeFrom(int port) {
    return Stream.of(0, 100, 200, 300, 400).allMatch(offset -> isFree(port + offset));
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
