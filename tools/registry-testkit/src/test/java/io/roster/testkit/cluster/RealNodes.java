package io.roster.testkit.cluster;

import io.roster.core.internal.patience.PatientTests;
import io.roster.testkit.cluster.internal.LocalNodes;
import io.roster.testkit.internal.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Nodes of {@code roster node} on loopback, with one log file for all starts of a name. */
final class RealNodes implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final LocalNodes nodes;
  private final FreePorts ports = new FreePorts();

  RealNodes(Path folder) {
    nodes = new LocalNodes("roster", folder);
  }

  /** Starts a node and waits until it is ready. A restarted node reuses its ports. */
  void start(String name, String... more) throws InterruptedException {
    var arguments = new ArrayList<>(nodes.seeds());
    arguments.addAll(List.of(more));
    arguments.add("--port=0");
    int port = ports.of(name);
    arguments.add("--gossip-port=" + port);
    arguments.add("--link-port=" + (port + 100));
    arguments.add("--admin-port=" + (port + 200));
    nodes.start(
        nodes.launch(name, arguments).withJvmOptions(List.of(PatientTests.jvmOption())), _ -> {});
    nodes.awaitReady(List.of(name));
  }

  /** Returns whether the node left gracefully. */
  boolean leave(String name) throws InterruptedException {
    return nodes.remove(name).stop(TIMEOUT);
  }

  void kill(String name) throws InterruptedException {
    nodes.remove(name).kill();
  }

  /** The log lines of all nodes, each prefixed with its file name. */
  List<String> log() {
    try (var files = Files.list(nodes.jvms().folder())) {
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
    nodes.close();
  }
}
