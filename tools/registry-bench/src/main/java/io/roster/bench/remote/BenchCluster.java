package io.roster.bench.remote;

import static io.roster.bench.Harness.TIMEOUT;

import io.roster.bench.JvmKind;
import io.roster.bench.load.Polling;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Three nodes on loopback: {@code node} in this JVM and the others in child JVMs. */
record BenchCluster(RosterNode node, JvmCluster others) implements AutoCloseable {

  private static final List<String> OTHERS = List.of("bench-b", "bench-c");

  /** Starts the nodes, and waits until they are ready. */
  static BenchCluster start(boolean isEncrypted) throws Exception {
    var folder = Files.createTempDirectory("roster-bench");
    var certificates = isEncrypted ? folder.resolve("node") : Path.of("");
    if (isEncrypted) {
      CertificateAuthority.in(folder.resolve("authority")).issue("node", Role.NODE, certificates);
    }
    var node = BenchNode.start("bench-a", certificates);
    var jvms = JvmCluster.open(folder, line -> line.startsWith(BenchNode.READY));
    var cluster = new BenchCluster(node, jvms);
    try {
      for (String name : OTHERS) {
        cluster.join(name, certificates);
      }
      var _ =
          Polling.await(
              "linked peers",
              () ->
                  node.transport().peers().size() >= OTHERS.size()
                      && node.awaitReady(Duration.ofSeconds(1)));
      return cluster;
    } catch (Exception e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts another node and returns when it runs. */
  private void join(String name, Path certificates) throws InterruptedException {
    var seed = new HostPort("127.0.0.1", node.gossipAddress().getPort());
    var arguments = List.of(name, certificates.toString(), seed.toString());
    var joined =
        others.start(
            JvmLaunch.of(name, BenchNode.class.getName(), arguments)
                .withUsersHome()
                .withJvmOptions(JvmKind.NODE.withHeap(1_024)));
    var _ = joined.awaitReady(TIMEOUT);
  }

  @Override
  public void close() {
    others.close();
    node.crash();
  }
}
