package io.roster.demo.cluster;

import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.demo.chat.ChatRoom;
import io.roster.net.client.RosterClient;
import io.roster.node.config.HostPort;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.network.NetnsNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Nodes {@code a} to {@code d}, one JVM each: in network namespaces if there is a network, or else
 * on loopback. Either way, this JVM and a browser reach them on loopback. Not thread-safe.
 */
public final class DemoCluster implements AutoCloseable {

  public static final List<String> NODES = List.of("a", "b", "c", "d");

  private static final String CLUSTER = "roster-demo";
  static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  private final Closer resources = Closer.create();
  private final Optional<NetnsNetwork> network;
  private final int heapMegabytes;
  private final JvmCluster jvms;
  private final Path temporary;
  private final SecretFile secret;
  private final SecretFile clientSecret;
  private final String token;
  private final Map<String, JvmNode> nodes = new HashMap<>();

  /** Closing the cluster closes the network too. */
  public DemoCluster(Optional<NetnsNetwork> network, Path logs, int heapMegabytes)
      throws IOException {
    this.network = network;
    this.heapMegabytes = heapMegabytes;
    network.ifPresent(hosts -> resources.register(hosts::close));
    // Not in the folder of the logs: the path of a Unix socket has at most 108 bytes.
    var folder = Files.createTempDirectory("roster-demo-");
    resources.register(
        () -> MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE));
    // Ctrl-C skips close, and the folder holds secrets. The nodes have a shutdown hook of their
    // own.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteAtExit(folder)));
    temporary = folder;
    secret = SecretFile.create(folder, "secret");
    clientSecret = SecretFile.create(folder, "client-secret");
    // Half of a secret, so that the page's address fits on one line.
    var tokenFile = SecretFile.create(folder, "token");
    token = tokenFile.text().substring(tokenFile.text().length() / 2);
    Files.writeString(tokenFile.path(), token);
    jvms = JvmCluster.open(logs, ReadyLine::is);
    resources.register(jvms::close);
  }

  private static void deleteAtExit(Path folder) {
    try {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException e) {
      // It was closed normally.
    }
  }

  /** Starts nodes and waits until they are ready. Node {@code a} is the seed and comes first. */
  public void start(String... names) throws InterruptedException {
    for (var name : names) {
      nodes.put(name, jvms.start(launch(name)));
    }
    for (var name : names) {
      ready(name);
    }
  }

  private JvmLaunch launch(String name) throws InterruptedException {
    var arguments = new ArrayList<>(List.of("--cluster=" + CLUSTER, "--unencrypted"));
    arguments.add("--secret-file=" + secret.path());
    arguments.add("--client-secret-file=" + clientSecret.path());
    arguments.add("--token-file=" + temporary.resolve("token"));
    arguments.add("--ready-within=" + READY_TIMEOUT.toSeconds());
    if (!nodes.isEmpty()) {
      arguments.add("--seeds=" + ready(NODES.getFirst()).gossip());
    }
    // The last -Xmx takes effect.
    var heap = List.of("-Xmx" + heapMegabytes + "m");
    if (network.isEmpty()) {
      arguments.add("--port=0");
      return JvmLaunch.node(name, arguments).withJvmOptions(heap);
    }
    var address = network.get().address(host(name));
    arguments.addAll(List.of("--bind=" + address, "--port=" + NamespacedNode.GOSSIP_PORT));
    var node = JvmLaunch.node(name, arguments).withJvmOptions(heap);
    return new JvmLaunch(
        name,
        NamespacedNode.class.getName(),
        Stream.concat(Stream.of(temporary.toString(), address), node.arguments().stream()).toList(),
        node.jvmOptions(),
        network.get().place(host(name)));
  }

  /** The admin port of a node, as {@code HOST:PORT}. */
  public String admin(String name) throws InterruptedException {
    return reach(name, ready(name).admin());
  }

  public String token() {
    return token;
  }

  /** Connects a client to one node. */
  public RosterClient client(String name) throws InterruptedException {
    return RosterClient.builder(CLUSTER, clientSecret.text())
        .label("demo")
        .addresses(reach(name, ready(name).link()))
        .withoutDiscovery() // outside the namespaces, the nodes' addresses may belong to other
        // hosts
        .module(ChatRoom.TYPE)
        .connect();
  }

  private String reach(String name, HostPort inside) {
    if (network.isEmpty()) {
      return inside.toString();
    }
    var socket = NamespacedNode.socket(temporary, network.get().address(host(name)), inside.port());
    var forward = PortForward.open(new InetSocketAddress(LOOPBACK, 0), socket);
    resources.register(forward::close);
    return LOOPBACK.getHostAddress() + ":" + forward.port();
  }

  /** Sends SIGKILL and returns the process id. */
  public long kill(String name) throws InterruptedException {
    node(name).kill();
    return node(name).pid();
  }

  public boolean canSplit() {
    return network.isPresent();
  }

  /** Drops all packets between one node and the others. */
  public void isolate(String name) {
    var others = NODES.stream().filter(other -> !other.equals(name)).map(DemoCluster::host);
    network.orElseThrow().split(List.of(others.toList(), List.of(host(name))));
  }

  public void heal() {
    network.orElseThrow().heal();
  }

  public int started() {
    return nodes.size();
  }

  public int running() {
    return (int) nodes.values().stream().filter(JvmNode::isAlive).count();
  }

  private ReadyLine ready(String name) throws InterruptedException {
    return ReadyLine.parse(node(name).awaitReady(READY_TIMEOUT));
  }

  private JvmNode node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  private static int host(String name) {
    return NODES.indexOf(name) + 1;
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
