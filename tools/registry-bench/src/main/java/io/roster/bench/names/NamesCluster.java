package io.roster.bench.names;

import static java.util.stream.Collectors.joining;

import com.google.common.primitives.Doubles;
import io.roster.bench.ResultLines;
import io.roster.bench.hazelcast.HazelcastPeer;
import io.roster.bench.hazelcast.NameMember;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.LoadNode;
import io.roster.bench.zookeeper.ZooKeeperMember;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.Place;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;

/** The JVMs of Roster's nodes or of a peer, and the measurements that all get. */
final class NamesCluster implements AutoCloseable {

  static final int NODES = 3;

  static final int ROUNDS = 3;
  private static final Duration REPORT_EVERY = Duration.ofSeconds(10);

  private final NamesPlan plan;
  private final String title;
  private final JvmCluster jvms;
  private final List<LoadNode> nodes = new ArrayList<>();

  /** Creates a cluster without nodes. {@code title} begins their names. */
  NamesCluster(NamesPlan plan, String title) {
    this.plan = plan;
    this.title = title;
    jvms = JvmCluster.open(plan.logs(), LoadNode::isReadyLine);
  }

  /** Starts three nodes. {@code add} starts the one with a number from 1 to 3. */
  void start(Starter add) throws InterruptedException {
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

    LoadNode start(int number) throws InterruptedException;
  }

  void startHazelcast() throws IOException, InterruptedException {
    List<String> ports = HazelcastPeer.freePorts(NODES);
    String all = String.join(",", ports);
    start(number -> add(NameMember.class, List.of(ports.get(number - 1), all), Place.HERE));
  }

  /** The leader becomes the first node, which registers, because its writes take one hop less. */
  void startZooKeeper(Path data) throws IOException, InterruptedException {
    String ports = String.join(",", HazelcastPeer.freePorts(NODES * ZooKeeperMember.PORTS));
    start(
        number ->
            add(
                ZooKeeperMember.class,
                List.of(String.valueOf(number), ports, data.resolve(nextName()).toString()),
                Place.HERE));
    Collections.swap(nodes, 0, Doubles.indexOf(askAll("leads"), 1));
  }

  /** Starts a node of Roster, with further arguments for {@link NamesNode#main}. */
  LoadNode addNode(Place place, String... more) throws InterruptedException {
    var arguments = new ArrayList<String>();
    arguments.add(nextName());
    arguments.add(nodes.isEmpty() ? "" : node(0).awaitReady());
    arguments.addAll(List.of(more));
    return add(NamesNode.class, arguments, place);
  }

  private LoadNode add(Class<?> main, List<String> arguments, Place place) {
    String name = nextName();
    var launch =
        JvmLaunch.of(name, main.getName(), arguments)
            .withPlace(place)
            .withJvmOptions(LiveHeap.jvmOptions(plan.logs().resolve(name + ".liveness")))
            .withJvmOptions(
                plan.jvmOptions().stream().map(flag -> flag.replace("{node}", name)).toList());
    var node = LoadNode.start(jvms, launch);
    nodes.add(node);
    return node;
  }

  private String nextName() {
    return title + "-" + (jvms.nodes().size() + 1);
  }

  LoadNode node(int index) {
    return nodes.get(index);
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

  /** Runs windows of both rates until they are steady or the time is over. */
  void warmUp() throws InterruptedException {
    var windows = new ArrayList<Steadiness.Window>();
    long begun = System.nanoTime();
    var reported = Duration.ZERO;
    // Uses every name once. Later rounds then add no tombstones, which would blur the heap's
    // growth.
    var _ = node(0).ask("many " + plan.warmUp().dividedBy(3));
    for (boolean isOver = plan.warmUp().isZero(); !isOver; ) {
      var window = window();
      windows.add(window);
      var time = LoadCluster.since(begun);
      boolean isSteady = Steadiness.isSteady(windows);
      isOver = isSteady || time.compareTo(plan.warmUp()) >= 0;
      if (isOver || time.minus(reported).compareTo(REPORT_EVERY) >= 0) {
        reported = time;
        report(
            "warm-up after %d s: %s/s one by one, %s/s from many, JIT at %.0f %%%s"
                .formatted(
                    time.toSeconds(),
                    ResultLines.text(window.single()),
                    ResultLines.text(window.many()),
                    100 * window.compiling(),
                    isSteady ? ", steady" : isOver ? ", not yet steady" : ""));
      }
    }
    var _ = takeFailed("the warm-up");
  }

  private Steadiness.Window window() throws InterruptedException {
    long begun = System.nanoTime();
    double compiled = sum("compiling");
    double single = node(0).ask("single " + plan.round());
    double many = node(0).ask("many " + plan.round());
    double millis = LoadCluster.since(begun).toMillis();
    return new Steadiness.Window(single, many, (sum("compiling") - compiled) / millis);
  }

  /** The median of three rounds of {@code single} or {@code many}. Throws if anything failed. */
  double rate(String workload) throws InterruptedException {
    var rates = new double[ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      rates[i] = node(0).ask(workload + " " + plan.round());
    }
    double rate = median(workload, rates);
    long failed = takeFailed("the rounds");
    if (failed > 0) {
      throw new IllegalStateException(
          "expected no failure, got: %d, beside %s successes a second"
              .formatted(failed, ResultLines.text(rate)));
    }
    return rate;
  }

  /** Reports the rates of all rounds, and returns their median. */
  double median(String workload, double[] rates) {
    report(
        "rounds of %s: %s"
            .formatted(
                workload,
                Arrays.stream(rates)
                    .mapToObj(rate -> ResultLines.text(rate) + "/s")
                    .collect(joining(", "))));
    return Figures.median(rates);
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
      LoadNode.exitAll(nodes);
    }
    nodes.clear();
  }
}
