package io.roster.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Nodes of {@code roster node} on loopback, with one log file for all starts of a name. */
final class RealNodes implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final JvmCluster cluster;
  private final SecretFile secret;
  private final Map<String, JvmNode> running = new LinkedHashMap<>();
  private final Map<String, ReadyLine> addresses = new LinkedHashMap<>();
  private final Set<Integer> ports = new HashSet<>();

  RealNodes(Path folder) {
    cluster = JvmCluster.open(folder, ReadyLine::is);
    secret = SecretFile.create(folder, "secret");
  }

  /** Starts a node and waits until it is ready. A restarted node reuses its ports. */
  void start(String name, String... more) throws InterruptedException {
    var arguments = new ArrayList<String>();
    arguments.add("--secret-file=" + secret.path());
    arguments.addAll(List.of(more));
    if (!running.isEmpty()) {
      arguments.add("--seeds=" + seeds());
    }
    arguments.add("--port=0");
    var before = addresses.get(name);
    arguments.add("--gossip-port=" + (before == null ? freePort() : before.gossip().port()));
    arguments.add("--link-port=" + (before == null ? freePort() : before.link().port()));
    arguments.add("--admin-port=" + (before == null ? freePort() : before.admin().port()));
    var node = cluster.start(JvmLaunch.node(name, arguments));
    addresses.put(name, ReadyLine.parse(node.awaitReady(TIMEOUT)));
    running.put(name, node);
  }

  /** Returns whether the node left gracefully. */
  boolean leave(String name) throws InterruptedException {
    return remove(name).stop(TIMEOUT);
  }

  void kill(String name) throws InterruptedException {
    remove(name).kill();
  }

  JvmNode node(String name) {
    var node = running.get(name);
    if (node == null) {
      throw new IllegalArgumentException("expected a running node, got: " + name);
    }
    return node;
  }

  /** The log lines of all nodes, each prefixed with its file name. */
  List<String> log() {
    try (var files = Files.list(cluster.folder())) {
      var lines = new ArrayList<String>();
      for (Path file : files.filter(path -> path.toString().endsWith(".log")).toList()) {
        Files.readAllLines(file).forEach(line -> lines.add(file.getFileName() + ": " + line));
      }
      return lines;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    cluster.close();
  }

  private JvmNode remove(String name) {
    var node = node(name);
    running.remove(name);
    return node;
  }

  /** Below the ephemeral ports, so that no other socket gets it while its node restarts. */
  private int freePort() {
    return ThreadLocalRandom.current()
        .ints(100, 20_000, 32_000)
        .filter(port -> ports.add(port) && isFree(port))
        .findFirst()
        .orElseThrow();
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

  private String seeds() {
    return addresses.entrySet().stream()
        .filter(entry -> running.containsKey(entry.getKey()))
        .map(entry -> entry.getValue().gossip().toString())
        .collect(Collectors.joining(","));
  }
}
