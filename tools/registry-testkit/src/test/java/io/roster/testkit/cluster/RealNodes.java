package io.roster.testkit.cluster;

import io.roster.core.internal.patience.PatientTests;
import io.roster.testkit.internal.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Nodes of {@code roster node} on loopback, with one log file for all starts of a name. */
final class RealNodes implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final JvmCluster cluster;
  private final SecretFile secret;
  private final Map<String, JvmNode> running = new LinkedHashMap<>();
  private final Map<String, ReadyLine> addresses = new LinkedHashMap<>();
  private final FreePorts ports = new FreePorts();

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
    int port = ports.of(name);
    arguments.add("--gossip-port=" + port);
    arguments.add("--link-port=" + (port + 100));
    arguments.add("--admin-port=" + (port + 200));
    var node =
        cluster.start(
            JvmLaunch.node(name, arguments).withJvmOptions(List.of(PatientTests.jvmOption())));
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

  private String seeds() {
    return addresses.entrySet().stream()
        .filter(entry -> running.containsKey(entry.getKey()))
        .map(entry -> entry.getValue().gossip().toString())
        .collect(Collectors.joining(","));
  }
}
