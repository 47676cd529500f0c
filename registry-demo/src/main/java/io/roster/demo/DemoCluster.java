package io.roster.demo;

import io.roster.core.identity.NodeName;
import io.roster.core.server.CallResult;
import io.roster.demo.chat.ChatModule;
import io.roster.demo.chat.Lobby;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.codec.MessageTypes;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The demo's nodes: one local JVM each, with ephemeral ports and temporary secrets. Not
 * thread-safe.
 */
final class DemoCluster implements AutoCloseable {

  private static final String CLUSTER = "roster-demo";
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(100);

  private final JvmCluster jvms;
  private final SecretFile secret;
  private final SecretFile clientSecret;
  private final int heapMegabytes;
  private final Map<String, JvmNode> nodes = new LinkedHashMap<>();
  private final Map<String, ReadyLine> addresses = new LinkedHashMap<>();

  DemoCluster(Path folder, int heapMegabytes) {
    this.jvms = JvmCluster.open(folder, ReadyLine::is);
    this.secret = SecretFile.create(folder, "secret");
    this.clientSecret = SecretFile.create(folder, "client-secret");
    this.heapMegabytes = heapMegabytes;
  }

  /** Starts nodes and waits until they are ready. The first node is the seed of the others. */
  void start(List<String> names) throws InterruptedException {
    for (var name : names) {
      launch(name);
      if (addresses.isEmpty()) {
        awaitReady(name);
      }
    }
    for (var name : names) {
      awaitReady(name);
    }
  }

  private void launch(String name) {
    var arguments =
        new ArrayList<>(
            List.of(
                "--cluster=" + CLUSTER,
                "--port=0",
                "--secret-file=" + secret.path(),
                "--client-secret-file=" + clientSecret.path()));
    addresses.values().forEach(ready -> arguments.add("--seeds=" + ready.gossip()));
    // The last -Xmx takes effect.
    var heap = List.of("-Xmx" + heapMegabytes + "m");
    nodes.put(name, jvms.start(JvmLaunch.node(name, arguments).withJvmOptions(heap)));
  }

  private void awaitReady(String name) throws InterruptedException {
    if (!addresses.containsKey(name)) {
      addresses.put(name, ReadyLine.parse(node(name).awaitReady(READY_TIMEOUT)));
    }
  }

  RosterClient client() {
    var builder =
        RosterClient.builder(CLUSTER, clientSecret.text())
            .label("demo")
            .types(MessageTypes.builder().registerAll(ChatModule.MESSAGES).build());
    addresses.values().forEach(ready -> builder.address(ready.link().host(), ready.link().port()));
    return builder.open();
  }

  void kill(String name) throws InterruptedException {
    node(name).kill();
  }

  /**
   * Waits until {@code observer} sees the expected number of nodes and every room on its assigned
   * node. Returns the number of rooms per node.
   */
  Map<String, Long> awaitInPlace(RosterClient client, String observer, int expected)
      throws InterruptedException {
    Predicate<Lobby.Status> isSettled =
        status -> status.roomsByNode().size() == expected && status.inPlace() == status.rooms();
    long deadline = System.nanoTime() + PLACEMENT_TIMEOUT.toNanos();
    while (true) {
      var status = status(client, observer);
      if (status.filter(isSettled).isPresent()) {
        return status.get().roomsByNode();
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(
            "expected %d nodes with every room in its place within %d s, got: %s"
                .formatted(expected, PLACEMENT_TIMEOUT.toSeconds(), status));
      }
      Thread.sleep(POLL);
    }
  }

  Optional<Lobby.Status> status(RosterClient client, String observer) {
    CallResult<Lobby.Status> result =
        client.call(
            ClientTarget.onNode(Lobby.NAME, new NodeName(observer)),
            Lobby.Ask::new,
            STATUS_TIMEOUT);
    return result instanceof CallResult.Replied<Lobby.Status>(Lobby.Status status)
        ? Optional.of(status)
        : Optional.empty();
  }

  int started() {
    return nodes.size();
  }

  int running() {
    return (int) nodes.values().stream().filter(JvmNode::isAlive).count();
  }

  private JvmNode node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  @Override
  public void close() {
    jvms.close();
  }
}
