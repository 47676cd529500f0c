package io.roster.bench.scale;

import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.LoadNode;
import io.roster.bench.load.Rig;
import io.roster.testkit.report.Numbers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Measures each {@link Cost} on one cluster. */
final class ScaleRun {
  /** The items that each node adds one by one, to count their packets without batching. */
  private static final int ALONE = 50;

  private static final Duration WRITE_BACK_PERIOD = Duration.ofMinutes(1);

  /** Gossip compares views for a while after the last join, and the shards move. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  /** The counters of all nodes together. */
  private record Reading(
      double seconds,
      double gossipBytes,
      double datagrams,
      TcpFlow links,
      TcpFlow hazelcast,
      TcpFlow database,
      double cpuMillis) {

    double bytes() {
      return gossipBytes + links.bytes() + hazelcast.bytes() + database.bytes();
    }

    double packets() {
      return datagrams + links.packets() + hazelcast.packets() + database.packets();
    }
  }

  private record Span(Reading from, Reading to) {
    double growth(ToDoubleFunction<Reading> counter) {
      return counter.applyAsDouble(to) - counter.applyAsDouble(from);
    }

    double rate(ToDoubleFunction<Reading> counter) {
      return growth(counter) / growth(Reading::seconds);
    }

    /** The growth beyond what an idle cluster has in the same time. */
    double above(Span idle, ToDoubleFunction<Reading> counter) {
      return growth(counter) - idle.rate(counter) * growth(Reading::seconds);
    }
  }

  private final Rig rig;
  private final LoadCluster cluster;
  private final int size;
  private final Set<Integer> databasePorts;
  private final List<LoadNode> nodes = new ArrayList<>();
  private final Map<Cost, Double> costs = new EnumMap<>(Cost.class);

  /** The global names that every node should have by now. */
  private int names;

  private double heapBytes;

  private ScaleRun(Rig rig, LoadCluster cluster, int size, Set<Integer> databasePorts) {
    this.rig = rig;
    this.cluster = cluster;
    this.size = size;
    this.databasePorts = databasePorts;
  }

  /** Returns the means of all nodes. {@code databasePorts} is empty for the memory store. */
  static Map<Cost, Double> measure(Rig rig, int size, Set<Integer> databasePorts, boolean hasRest)
      throws Exception {
    try (var cluster = new LoadCluster(rig, "n" + size, ScaleNode.class)) {
      var run = new ScaleRun(rig, cluster, size, databasePorts);
      run.start();
      run.measureAll(hasRest);
      return run.costs;
    }
  }

  /** One node at a time, because JVMs that start together starve each other. */
  private void start() throws InterruptedException {
    while (nodes.size() < size) {
      report("starting node " + (nodes.size() + 1));
      nodes.add(cluster.add());
      var _ = nodes.getLast().awaitReady();
    }
    var _ = cluster.askAll("members " + size);
    var _ = cluster.first().ask("copies");
    Thread.sleep(SETTLING);
  }

  private void measureAll(boolean hasRest) throws IOException, InterruptedException {
    double deaths = cluster.sum("deaths");
    Span idle = measureIdle();
    measurePackets("name", idle, Cost.NAME_PACKETS);
    measurePackets("worker", idle, Cost.WORKER_PACKETS);
    var _ = add("id", ALONE);
    awaitNames();
    var _ = heapGrowth();
    measureBulk("name", idle, Cost.NAME_BYTES, Cost.NAME_CPU, Cost.NAME_HEAP);
    measureBulk("worker", idle, Cost.WORKER_BYTES, Cost.WORKER_CPU, Cost.WORKER_HEAP);
    int ids = add("id", rig.plan().ids());
    awaitNames();
    put(Cost.ID_HEAP, heapGrowth() / ids);
    if (hasRest) {
      Span rest = watch(WRITE_BACK_PERIOD);
      put(Cost.REST_BYTES, rest.above(idle, Reading::bytes) / rig.plan().ids());
    }
    if (cluster.sum("deaths") > deaths) {
      // The counters of a closed socket are gone.
      throw new IllegalStateException("a node was declared dead: the machine is too busy");
    }
  }

  private Span measureIdle() throws IOException, InterruptedException {
    Span idle = watch(rig.plan().round());
    put(Cost.IDLE_GOSSIP, idle.rate(Reading::gossipBytes));
    put(Cost.IDLE_LINKS, idle.rate(it -> it.links.bytes()));
    put(Cost.IDLE_HAZELCAST, idle.rate(it -> it.hazelcast.bytes()));
    if (!databasePorts.isEmpty()) {
      put(Cost.IDLE_DATABASE, idle.rate(it -> it.database.bytes()));
    }
    put(Cost.IDLE_PACKETS, idle.rate(Reading::packets));
    put(Cost.IDLE_CPU, idle.rate(Reading::cpuMillis));
    Reading last = idle.to;
    put(
        Cost.CONNECTIONS,
        last.links.sockets() + last.hazelcast.sockets() + last.database.sockets() / 2.0);
    put(Cost.THREADS, cluster.sum("threads"));
    return idle;
  }

  /** Also loads the classes, which would otherwise count as the heap of the first items. */
  private void measurePackets(String item, Span idle, Cost packets)
      throws IOException, InterruptedException {
    Reading start = read();
    double count = cluster.sum(item + "-alone " + ALONE);
    put(packets, new Span(start, read()).above(idle, Reading::packets) / count);
    names += (int) count;
  }

  private void measureBulk(String item, Span idle, Cost bytes, Cost cpu, Cost heap)
      throws IOException, InterruptedException {
    Reading start = read();
    int count = add(item, rig.plan().ids());
    names += count;
    awaitNames();
    var span = new Span(start, read());
    put(bytes, span.above(idle, Reading::bytes) / count);
    put(cpu, 1_000 * span.above(idle, Reading::cpuMillis) / count);
    put(heap, heapGrowth() / count);
  }

  private int add(String item, int count) throws InterruptedException {
    return (int) cluster.sum(item + " " + Math.ceilDiv(count, size));
  }

  private void awaitNames() throws InterruptedException {
    var _ = cluster.askAll("holds " + names);
  }

  /** Since the last call. It asks one node at a time, so that its pause is short. */
  private double heapGrowth() throws InterruptedException {
    double before = heapBytes;
    heapBytes = 0;
    for (LoadNode node : nodes) {
      heapBytes += node.ask("heap");
    }
    return heapBytes - before;
  }

  private Span watch(Duration time) throws IOException, InterruptedException {
    report("watching for " + time.toSeconds() + " s");
    Reading start = read();
    Thread.sleep(time);
    return new Span(start, read());
  }

  private Reading read() throws IOException, InterruptedException {
    Set<Integer> links = ports("link-port");
    Set<Integer> hazelcast = ports("hazelcast-port");
    String sockets = TcpFlow.listSockets();
    return new Reading(
        System.nanoTime() / 1e9,
        cluster.sum("gossip-bytes"),
        cluster.sum("datagrams"),
        TcpFlow.of(sockets, links),
        TcpFlow.of(sockets, hazelcast),
        TcpFlow.of(sockets, databasePorts),
        cluster.sum("cpu"));
  }

  private Set<Integer> ports(String request) throws InterruptedException {
    return Arrays.stream(cluster.askAll(request))
        .mapToObj(port -> (int) port)
        .collect(Collectors.toSet());
  }

  private void put(Cost cost, double ofAllNodes) {
    costs.put(cost, ofAllNodes / size);
    report("%s %s %s".formatted(cost.title, Numbers.text(ofAllNodes / size), cost.unit).strip());
  }

  private void report(String step) {
    rig.progress().accept(size + " nodes: " + step);
  }
}
