package io.roster.testkit.drill.intruder;

import io.roster.core.internal.patience.PatientTests;
import io.roster.net.client.RosterClient;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import io.roster.node.config.HostPort;
import io.roster.testkit.agent.AgentEchoServer;
import io.roster.testkit.agent.DrillModule;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.internal.LocalNodes;
import io.roster.testkit.drill.NodeReplies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Three nodes on loopback, with or without certificates. */
final class IntruderCluster implements AutoCloseable {

  static final String NAME = "intruded";

  /** How long a JVM may take to start, also that of an attacker. */
  static final Duration READY_WITHIN = Duration.ofMinutes(2);

  static final List<String> NODES = List.of("a", "b", "c");

  /**
   * With the small heap, a node that allocates memory for an attacker exits. Full collections leave
   * no garbage, so the live heap can be measured.
   */
  private static final List<String> JVM_OPTIONS =
      List.of("-XX:+ExitOnOutOfMemoryError", "-XX:MarkSweepDeadRatio=0", DrillModule.ENABLE);

  private final Path folder;
  private final boolean encrypted;
  private final LocalNodes nodes;
  private final NodeReplies replies = new NodeReplies();
  private final List<HostPort> httpPorts = new ArrayList<>();

  private IntruderCluster(Path folder, boolean encrypted) {
    this.folder = folder;
    this.encrypted = encrypted;
    this.nodes = new LocalNodes(NAME, folder);
  }

  static IntruderCluster start(Path folder, boolean encrypted)
      throws IOException, InterruptedException {
    var cluster = new IntruderCluster(folder, encrypted);
    try {
      Files.writeString(cluster.tokensFile(), "");
      for (var name : NODES) {
        cluster.launch(name);
      }
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private void launch(String name) throws IOException, InterruptedException {
    var flags = new ArrayList<>(nodes.seeds());
    flags.addAll(List.of("--port=0", "--http-port=0", "--http-tokens-file=" + tokensFile()));
    if (encrypted) {
      flags.add("--certs=" + issue("authority", name, Role.NODE));
    }
    var launch = nodes.launch(name, flags).withJvmOptions(JVM_OPTIONS);
    var node =
        nodes.start(launch.withJvmOptions(List.of(PatientTests.jvmOption())), replies::onOutput);
    httpPorts.add(ReadyLine.address(node.awaitReady(READY_WITHIN), "http"));
    nodes.awaitReady(List.of(name));
  }

  Path tokensFile() {
    return folder.resolve("http-tokens.jsonl");
  }

  /** The HTTP port of the {@link #target}. */
  HostPort http() {
    return httpPorts.getFirst();
  }

  boolean isEncrypted() {
    return encrypted;
  }

  /** The node that is attacked. */
  ReadyLine target() {
    return addresses().getFirst();
  }

  List<ReadyLine> addresses() {
    return List.copyOf(nodes.addresses().values());
  }

  JvmCluster jvms() {
    return nodes.jvms();
  }

  /** Issues a certificate and returns its folder. Creates the authority if necessary. */
  Path issue(String authority, String name, Role role) throws IOException {
    var target = folder.resolve(authority + "-" + name);
    CertificateAuthority.in(folder.resolve(authority)).issue(name, role, target);
    return target;
  }

  LinkOptions clientOptions() throws IOException {
    return encrypted
        ? LinkOptions.of(NAME, Certificates.in(issue("authority", "client", Role.CLIENT)))
        : LinkOptions.of(NAME, Cookie.of(nodes.clientSecret().text()));
  }

  RosterClient client() throws IOException {
    var builder = RosterClient.builder(clientOptions()).types(AgentEchoServer.types());
    addresses().forEach(ready -> builder.address(ready.link().host(), ready.link().port()));
    return builder.open();
  }

  /** The names of the nodes that have exited. */
  List<String> exited() {
    return nodes.all().stream().filter(node -> !node.isAlive()).map(JvmNode::name).toList();
  }

  long liveHeapBytes(String name) throws InterruptedException {
    var node = nodes.node(name);
    node.requireAlive();
    return replies.ask(node, "heap").await(READY_WITHIN, "node " + name).longNumber(1);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
