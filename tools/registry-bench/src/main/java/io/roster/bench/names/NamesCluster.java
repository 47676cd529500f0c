package io.roster.bench.names;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.primitives.Doubles;
import io.roster.bench.JvmKind;
import io.roster.bench.hazelcast.NameMember;
import io.roster.bench.load.BenchTls;
import io.roster.bench.load.LiveHeap;
import io.roster.bench.load.LoadNode;
import io.roster.bench.load.ServerProcesses;
import io.roster.bench.zookeeper.ZooKeeperMember;
import io.roster.node.log.internal.file.FirstStartMark;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The JVMs of Roster's nodes or of a peer, and those of their clients. */
final class NamesCluster implements AutoCloseable {

  static final int NODES = 3;

  static final int ROUNDS = 3;
  private static final int CLIENTS_PER_NODE = 4;
  private static final int HEAP_MB = 1_536;

  private final NamesPlan plan;
  private final String title;
  private final JvmCluster jvms;
  private final List<String> serverOptions;
  private final List<LoadNode> nodes = new ArrayList<>();
  private final List<LoadNode> clients = new ArrayList<>();
  private @Nullable Path data;

  /** Creates a cluster without nodes. {@code title} begins their names. */
  NamesCluster(NamesPlan plan, String title) {
    this(plan, title, timed(JvmKind.NODE));
  }

  NamesCluster(NamesPlan plan, String title, List<String> serverOptions) {
    this.serverOptions = serverOptions;
    this.plan = plan;
    this.title = title;
    jvms = JvmCluster.open(plan.logs(), LoadNode::isReadyLine);
  }

  /** The options of a JVM whose speed is measured. */
  static List<String> timed(JvmKind kind) {
    return kind.withHeap(HEAP_MB);
  }

  /** The options of a JVM whose resident memory is measured: a node's default heap, untouched. */
  static List<String> weighed(JvmKind kind) {
    return Stream.concat(kind.options().stream(), Stream.of("-Xmx512m")).toList();
  }

  /** Starts three nodes. {@code add} starts the one with a number from 1 to 3. */
  void start(Starter add) throws IOException, InterruptedException {
    report("starting three nodes");
    for (int number = 1; number <= NODES; number++) {
      var _ = add.start(number);
    }
    for (LoadNode node : nodes) {
      var _ = node.awaitReady();
    }
    awaitMembers();
  }

  interface Starter {

    LoadNode start(int number) throws IOException, InterruptedException;
  }

  void startHazelcast() throws IOException, InterruptedException {
    List<String> ports = freePorts(NODES);
    String all = String.join(",", ports);
    start(number -> add(NameMember.class, List.of(ports.get(number - 1), all), Place.HERE));
  }

  /** The leader becomes the first node, which registers, because its writes take one hop less. */
  void startZooKeeper() throws IOException, InterruptedException {
    String ports = String.join(",", freePorts(NODES * ZooKeeperMember.PORTS));
    start(
        number ->
            add(
                ZooKeeperMember.class,
                List.of(String.valueOf(number), ports, data().resolve(nextName()).toString()),
                Place.HERE));
    Collections.swap(nodes, 0, Doubles.indexOf(askAll("leads"), 1));
  }

  /** A temporary folder for the servers' data, so that every system syncs to the same disk. */
  Path data() throws IOException {
    if (data == null) {
      data = Files.createTempDirectory("roster-bench-data");
    }
    return data;
  }

  /** Different free ports on loopback. */
  static List<String> freePorts(int count) throws IOException {
    var ports = new ArrayList<String>();
    var sockets = new ArrayList<ServerSocket>();
    for (int i = 0; i < count; i++) {
      var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      sockets.add(socket);
      ports.add(String.valueOf(socket.getLocalPort()));
    }
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return ports;
  }

  /** Starts a node of Roster, with further arguments for {@link NamesNode#main}. */
  LoadNode addNode(Place place, String... more) throws InterruptedException {
    var arguments = new ArrayList<String>();
    arguments.add(nextName());
    arguments.add(nodes.isEmpty() ? "" : node(0).awaitReady());
    arguments.addAll(List.of(more));
    return add(NamesNode.class, arguments, place);
  }

  /**
   * Starts one of the three nodes of a quorum, with further arguments for {@link NamesNode#main}.
   */
  LoadNode addVoter(String... more) throws IOException, InterruptedException {
    Path folder = data().resolve(nextName());
    FirstStartMark.put(folder, nextName());
    var voter = Stream.of("voters=%1$s-1,%1$s-2,%1$s-3".formatted(title), "data=" + folder);
    return addNode(Place.HERE, Stream.concat(voter, Stream.of(more)).toArray(String[]::new));
  }

  private LoadNode add(Class<?> main, List<String> arguments, Place place) {
    nodes.add(launch(main, arguments, place, serverOptions));
    return nodes.getLast();
  }

  private LoadNode launch(
      Class<?> main, List<String> arguments, Place place, List<String> options) {
    String name = nextName();
    var launch =
        JvmLaunch.of(name, main.getName(), arguments)
            .withPlace(place)
            .withJvmOptions(options)
            .withJvmOptions(plan.tls().map(BenchTls::jvmOption).stream().toList())
            .withJvmOptions(main == NamesNode.class ? JvmLaunch.classCache() : List.of())
            .withJvmOptions(LiveHeap.jvmOptions(plan.logs().resolve(name + ".liveness")))
            .withJvmOptions(
                plan.jvmOptions().stream().map(flag -> flag.replace("{node}", name)).toList());
    return LoadNode.start(jvms, launch);
  }

  private String nextName() {
    return title + "-" + (jvms.nodes().size() + 1);
  }

  LoadNode node(int index) {
    return nodes.get(index);
  }

  ServerProcesses processes() {
    return new ServerProcesses(nodes.stream().map(LoadNode::pid).toList());
  }

  int size() {
    return nodes.size();
  }

  /** Waits until every node is ready and knows exactly the others, and all copies exist. */
  void awaitMembers() throws InterruptedException {
    tellAll("members " + nodes.size());
  }

  /** Sends SIGKILL to the last node. */
  void killLast() throws InterruptedException {
    nodes.removeLast().kill();
  }

  /** Sends each node the request for its index. They work concurrently. */
  List<double[]> ask(IntFunction<String> request) throws InterruptedException {
    return LoadNode.askAll(nodes, request);
  }

  double[] askAll(String request) throws InterruptedException {
    return ask(_ -> request).stream().mapToDouble(reply -> reply[0]).toArray();
  }

  void tell(IntFunction<String> request) throws InterruptedException {
    var _ = ask(request);
  }

  void tellAll(String request) throws InterruptedException {
    tell(_ -> request);
  }

  double sum(String request) throws InterruptedException {
    return Arrays.stream(askAll(request)).sum();
  }

  /** Warms up with the registrations of the first node. */
  Rates warmUp() throws InterruptedException {
    var rates = new Rates(plan, this, node(0)).warmUp("single", "many", plan.warmUp());
    // Uses every name once. Later rounds then add no tombstones, which would blur the heap.
    var _ = node(0).ask("many " + plan.warmUp().dividedBy(3));
    return rates;
  }

  /** Starts a JVM whose arguments are the addresses to connect to, one for each client. */
  Rates addClients(Class<?> main) throws InterruptedException {
    return addClients(
        main,
        Collections.nCopies(CLIENTS_PER_NODE, clientAddresses()).stream()
            .flatMap(List::stream)
            .toList());
  }

  List<String> clientAddresses() throws InterruptedException {
    return Arrays.stream(askAll("client-port"))
        .mapToObj(port -> "127.0.0.1:" + (int) port)
        .toList();
  }

  Rates addClients(Class<?> main, List<String> arguments) throws InterruptedException {
    var jvm = launch(main, arguments, Place.HERE, timed(JvmKind.PLAIN));
    clients.add(jvm);
    var _ = jvm.awaitReady();
    return new Rates(plan, this, jvm);
  }

  void stopClients() {
    LoadNode.exitAll(clients);
    clients.clear();
  }

  /** Reports and returns the number of operations that have failed since the last call. */
  long takeFailed(String phase) throws InterruptedException {
    long failed = Math.round(sum("failed"));
    if (failed > 0) {
      report(
          "%d operations failed in %s; the logs have the first reasons".formatted(failed, phase));
    }
    return failed;
  }

  void report(String line) {
    plan.progress().accept(title + ": " + line);
  }

  @Override
  public void close() {
    try (jvms) {
      stopClients();
      LoadNode.exitAll(nodes);
    }
    nodes.clear();
    if (data != null) {
      try {
        MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot delete " + data, e);
      }
      data = null;
    }
  }
}
