package io.roster.demo.cluster;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.demo.chat.ChatRoom;
import io.roster.net.client.RosterClient;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.node.config.HostPort;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.internal.FreePorts;
import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.network.PortRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Nodes {@code a} to {@code d}, one JVM each: in network namespaces if there is a network, or else
 * on loopback. They share one SQLite file. This JVM and a browser reach them through ports on
 * loopback that stay the same when a node restarts. Not thread-safe.
 */
public final class DemoCluster implements AutoCloseable {

  public static final List<String> NODES = List.of("a", "b", "c", "d");

  private static final String CLUSTER = "roster-demo";
  static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);

  private final Closer resources = Closer.create();
  private final Optional<NetnsNetwork> network;
  private final int heapMegabytes;
  private final JvmCluster jvms;
  private final Path temporary;
  private final SecretFile secret;
  private final SecretFile clientSecret;
  private final String token;
  private final Map<String, JvmNode> nodes = new HashMap<>();
  private final FreePorts ports = new FreePorts();
  private Optional<RelayNetwork> relay = Optional.empty();

  /** The nodes that get connections. The threads of the forwarded ports read it. */
  private final Map<String, ReadyLine> serving = new ConcurrentHashMap<>();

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

  /** Lets a cluster without namespaces be split. Call it before any node starts. */
  public void relayTraffic() throws IOException {
    var opened = RelayNetwork.open(Maps.toMap(NODES, ports::of));
    resources.register(opened::close);
    relay = Optional.of(opened);
  }

  private static void deleteAtExit(Path folder) {
    try {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException e) {
      // It was closed normally.
    }
  }

  /**
   * Starts nodes and waits until all are ready. They find each other through the database. They get
   * connections only then, because the load would take the CPU from those that are still starting.
   */
  public void start(List<String> names) throws InterruptedException {
    for (var name : names) {
      nodes.put(name, jvms.start(launch(name)));
      if (running() == 1) {
        // Nodes that start together form separate Hazelcast clusters, which are slow to merge.
        var _ = node(name).awaitReady(READY_TIMEOUT);
      }
    }
    var ready = new HashMap<String, ReadyLine>();
    for (var name : names) {
      ready.put(name, ReadyLine.parse(node(name).awaitReady(READY_TIMEOUT)));
    }
    serving.putAll(ready);
  }

  private JvmLaunch launch(String name) {
    var arguments = new ArrayList<>(List.of("--cluster=" + CLUSTER, "--unencrypted"));
    arguments.add("--secret-file=" + secret.path());
    arguments.add("--client-secret-file=" + clientSecret.path());
    arguments.add("--client-owns=*");
    arguments.add("--token-file=" + temporary.resolve("token"));
    arguments.add("--ready-within=" + READY_TIMEOUT.toSeconds());
    arguments.add("--store=jdbc:sqlite:" + temporary.resolve("chat.db"));
    // The last -Xmx takes effect. A killed node does not delete its copy of SQLite's library.
    var options = List.of("-Xmx" + heapMegabytes + "m", "-Dorg.sqlite.tmpdir=" + temporary);
    if (network.isEmpty()) {
      arguments.add("--port=" + (relay.isPresent() ? ports.of(name) : 0));
      return JvmLaunch.node(name, arguments)
          .withJvmOptions(options)
          .withJvmOptions(relay.map(it -> it.jvmOption(name)).stream().toList());
    }
    var address = network.get().address(host(name));
    arguments.addAll(List.of("--bind=" + address, "--port=" + NamespacedNode.GOSSIP_PORT));
    var node = JvmLaunch.node(name, arguments).withJvmOptions(options);
    return new JvmLaunch(
        name,
        NamespacedNode.class.getName(),
        Stream.concat(Stream.of(temporary.toString(), address), node.arguments().stream()).toList(),
        node.jvmOptions(),
        network.get().place(host(name)));
  }

  /** The admin port of a node, as {@code HOST:PORT}. */
  public String admin(String name) {
    return reach(ReadyLine::admin, name);
  }

  public String token() {
    return token;
  }

  /** Connects a client to the first of these nodes that runs. */
  public RosterClient client(String... names) {
    return RosterClient.builder(CLUSTER, clientSecret.text())
        .label("demo")
        .addresses(reach(ReadyLine::link, names))
        .withoutDiscovery() // outside the namespaces, the nodes' addresses may belong to other
        // hosts
        .module(ChatRoom.TYPE)
        .connect();
  }

  private String reach(Function<ReadyLine, HostPort> port, String... names) {
    Function<String, Stream<SocketAddress>> ifServing =
        name -> Stream.ofNullable(serving.get(name)).map(port).map(it -> socket(name, it));
    var listener =
        PortRelay.listen(
            new InetSocketAddress(LOOPBACK, 0),
            () -> Stream.of(names).flatMap(ifServing).findFirst());
    resources.register(listener);
    return LOOPBACK.getHostAddress() + ":" + listener.socket().getLocalPort();
  }

  private SocketAddress socket(String name, HostPort inside) {
    return network.isEmpty()
        ? new InetSocketAddress(LOOPBACK, inside.port())
        : NamespacedNode.socket(temporary, network.get().address(host(name)), inside.port());
  }

  /** Sends SIGKILL to all these nodes, waits until they have exited, and returns their pids. */
  public List<Long> kill(List<String> names) throws InterruptedException {
    var pids = names.stream().map(name -> node(name).pid()).toList();
    serving.keySet().removeAll(names);
    names.stream()
        .map(this::node)
        .filter(JvmNode::isAlive)
        .flatMap(node -> ProcessHandle.of(node.pid()).stream())
        .forEach(ProcessHandle::destroyForcibly);
    for (var name : names) {
      node(name).kill();
    }
    return pids;
  }

  public boolean canSplit() {
    return network.isPresent() || relay.isPresent();
  }

  /** Drops all packets between one node and the others. */
  public void isolate(String name) {
    var others = NODES.stream().filter(other -> !other.equals(name)).toList();
    var hosts = others.stream().map(DemoCluster::host).toList();
    relay.ifPresentOrElse(
        it -> it.split(List.of(others, List.of(name))),
        () -> network.orElseThrow().split(List.of(hosts, List.of(host(name)))));
  }

  public void heal() {
    relay.ifPresentOrElse(RelayNetwork::heal, () -> network.orElseThrow().heal());
  }

  public int started() {
    return nodes.size();
  }

  public int running() {
    return (int) nodes.values().stream().filter(JvmNode::isAlive).count();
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
