package io.roster.testkit.internal;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Ports below the ephemeral range, so that no connection takes one while its node restarts. */
public final class FreePorts {

  private static final int TRIES = 10_000;

  private final Map<String, Integer> ports = new HashMap<>();

  /** Always the same port for a name. Those 100, 200, 300 and 400 above it are the node's too. */
  public int of(String node) {
    return ports.computeIfAbsent(node, _ -> find(port -> isUnassigned(port) && areFree(port, 1)));
  }

  private boolean isUnassigned(int port) {
    return ports.values().stream().allMatch(other -> other % 100 != port % 100);
  }

  /** The first of consecutive gossip ports for so many nodes. */
  public static int firstOf(int nodes) {
    return find(port -> areFree(port, nodes));
  }

  /** One port, for a server that is not a node. */
  public static int any() {
    return find(FreePorts::isFree);
  }

  private static int find(IntPredicate fits) {
    return ThreadLocalRandom.current()
        .ints(TRIES, 20_000, 32_000)
        .filter(fits)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("expected free ports for a node, got: none"));
  }

  /** Whether all ports of nodes with consecutive gossip ports are free. */
  public static boolean areFree(int first, int nodes) {
    return IntStream.range(first, first + nodes)
        .allMatch(port -> IntStream.of(0, 100, 200, 300, 400).allMatch(it -> isFree(port + it)));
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
