package io.roster.bench.remote;

import static io.roster.bench.Harness.TIMEOUT;

import io.roster.bench.BenchServer;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.ServerRef;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Nodes on loopback: one in this JVM and the others in child JVMs. */
final class BenchCluster implements AutoCloseable {

  private final RosterNode node;
  private final JvmCluster others;
  private final Path certificates;

  private BenchCluster(RosterNode node, JvmCluster others, Path certificates) {
    this.node = node;
    this.others = others;
    this.certificates = certificates;
  }

  /**
   * Starts {@code bench-a} in this JVM and the other nodes, and waits until they are ready. Logs go
   * to {@code folder}. An empty {@code certificates} path disables TLS.
   */
  static BenchCluster start(Path folder, Path certificates, String... others) throws Exception {
    var node = BenchNode.start("bench-a", certificates);
    var jvms = JvmCluster.open(folder, line -> line.startsWith(BenchNode.READY));
    var cluster = new BenchCluster(node, jvms, certificates);
    try {
      for (String name : others) {
        cluster.join(name);
      }
      cluster.awaitLinks(others.length);
      return cluster;
    } catch (Exception e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts another node and returns when it runs. */
  private void join(String name) throws InterruptedException {
    var seed = new HostPort("127.0.0.1", node.gossipAddress().getPort());
    var arguments = List.of(name, certificates.toString(), seed.toString());
    var joined =
        others.start(
            JvmLaunch.of(name, BenchNode.class.getName(), arguments)
                .withJvmOptions(
                    List.of("-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch", JvmLaunch.NODE_LOGGING)));
    var _ = joined.awaitReady(TIMEOUT);
  }

  private void awaitLinks(int peers) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (node.transport().peers().size() < peers || !node.awaitReady(Duration.ofSeconds(1))) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(
            "expected %d linked peers within %s".formatted(peers, TIMEOUT));
      }
    }
  }

  /** The node in this JVM. */
  RosterNode node() {
    return node;
  }

  ServerRef<BenchServer.Message> echoServer(String name) {
    var server = new Named(new ProcessName(BenchModule.SERVER), new NodeName(name));
    return ServerRef.of(node.system(), server);
  }

  @Override
  public void close() {
    others.close();
    node.crash();
  }
}
