package io.roster.demo.cluster;

import static io.roster.testkit.cluster.internal.LocalNodes.READY_TIMEOUT;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.demo.chat.ChatRoom;
import io.roster.demo.chat.Moderator;
import io.roster.net.client.RosterClient;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.node.config.HostPort;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.cluster.internal.LocalNodes;
import io.roster.testkit.internal.FreePorts;
import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.network.PortRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Nodes {@code a} to {@code d}, one JVM each: in network namespaces if there is a network, or else
 * on loopback. They share one SQLite file. This JVM and a browser reach them through ports on
 * loopback that stay the same when a node restarts. Not thread-safe.
 */
public final class DemoCluster implements AutoCloseable {

  public static final List<String> NODES = List.of("a", "b", "c", "d");

  static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private final Closer resources = Closer.create();
  private final Optional<NetnsNetwork> network;
  private final int heapMegabytes;
  private final LocalNodes nodes;
  private final Path temporary;
  private final String token;
  private final FreePorts ports = new FreePorts();
  private Optional<RelayNetwork> relay = Optional.empty();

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
    // Half of a secret, so that the page's address fits on one line.
    var tokenFile = SecretFile.create(folder, "token");
    token = tokenFile.text().substring(tokenFile.text().length() / 2);
    Files.writeString(tokenFile.path(), token);
    nodes = new LocalNodes("roster-demo", logs, folder);
    resources.register(nodes::close);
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
      JvmNode node = nodes.start(launch(name), _ -> {});
      if (running() == 1) {
        // Nodes that start together form separate Hazelcast clusters, which are slow to merge.
        var _ = node.awaitReady(READY_TIMEOUT);
      }
    }
    nodes.awaitReady(names);
  }

  private JvmLaunch launch(String name) {
    var arguments = new ArrayList<>(List.of("--unencrypted", "--client-owns=*"));
    arguments.add("--token-file=" + temporary.resolve("token"));
    arguments.add("--ready-within=" + READY_TIMEOUT.toSeconds());
    arguments.add("--store=jdbc:sqlite:" + temporary.resolve("chat.db"));
    // The moderator begins on b, which the demo kills first, and on any node after a restart.
    boolean mayBegin = name.equals("b") || started() == NODES.size();
    // The last -Xmx takes effect. A killed node does not delete its copy of SQLite's library.
    var options =
        List.of(
            "-Xmx" + heapMegabytes + "m",
            "-Dorg.sqlite.tmpdir=" + temporary,
            "-D" + Moderator.MAY_BEGIN + "=" + mayBegin);
    if (network.isEmpty()) {
      arguments.add("--port=" + (relay.isPresent() ? ports.of(name) : 0));
      return nodes
          .launch(name, arguments)
          .withJvmOptions(options)
          .withJvmOptions(relay.map(it -> it.jvmOption(name)).stream().toList());
    }
    var address = network.get().address(host(name));
    arguments.addAll(List.of("--bind=" + address, "--port=" + NamespacedNode.GOSSIP_PORT));
    var node = nodes.launch(name, arguments).withJvmOptions(options);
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
    return nodes
        .client()
        .label("demo")
        .addresses(reach(ReadyLine::link, names))
        .withoutDiscovery() // outside the namespaces, the nodes' addresses may belong to other
        // hosts
        .module(ChatRoom.TYPE)
        .module(Moderator::install)
        .connect();
  }

  private String reach(Function<ReadyLine, HostPort> port, String... names) {
    Function<String, Stream<SocketAddress>> ifServing =
        name ->
            Stream.ofNullable(nodes.addresses().get(name)).map(port).map(it -> socket(name, it));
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
    List<JvmNode> victims = names.stream().map(nodes::remove).toList();
    victims.forEach(JvmNode::startKill);
    for (JvmNode victim : victims) {
      victim.kill();
    }
    return victims.stream().map(JvmNode::pid).toList();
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
    return (int) nodes.jvms().nodes().stream().map(JvmNode::name).distinct().count();
  }

  public int running() {
    return (int) nodes.all().stream().filter(JvmNode::isAlive).count();
  }

  private static int host(String name) {
    return NODES.indexOf(name) + 1;
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
