package io.roster.bench.scale;

import static com.google.common.base.Preconditions.checkState;
import static io.roster.bench.scale.SplitLayout.MAJORITY;
import static io.roster.bench.scale.SplitLayout.MINORITY;

import io.roster.bench.Group;
import io.roster.bench.Harness;
import io.roster.bench.JvmKind;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.load.LoadNode;
import io.roster.bench.load.ServerProcesses;
import io.roster.bench.store.Once;
import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.network.NetnsNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Takes many real nodes through a start, a split, a heal and a rolling restart. Each side of the
 * split is one JVM in a network namespace.
 *
 * <p>In the split, the majority registers all names of the minority. With voters, each old owner
 * must have ended by then. Without them, the heal must end one of the two. Nobody registers a name
 * of the majority again unless its node restarts, so the loss of one fails the next check.
 */
final class SplitRun {
  static final String SECRET = "secret";
  static final Duration STEP_MAX = Duration.ofMinutes(3);

  private static final int HEAP_MB_PER_NODE = 128;
  private static final Poll POLL = Poll.everyMillis(200);

  /** The times of a step count from its beginning. */
  private enum Figure {
    START_MEMBERS("start: all nodes know each other", Unit.SECONDS),
    START_LINKS("start: all links are up", Unit.SECONDS),
    START_READY("start: all nodes are ready", Unit.SECONDS),
    FILL("all names are registered", Unit.SECONDS),
    IDLE_CPU("an idle node: CPU", Unit.PERCENT_OF_A_CORE),
    IDLE_WAKE_UPS("an idle node: wake-ups", Unit.WAKE_UPS),
    IDLE_BYTES("an idle node: bytes sent in a second, with headers", Unit.BYTES),
    IDLE_THREADS("an idle node: threads", Unit.TIMES),
    SPLIT_MEMBERS("split: each side knows only itself", Unit.SECONDS),
    SPLIT_NAMES("split: the majority has the minority's names", Unit.SECONDS),
    HEAL_MEMBERS("heal: all nodes know each other", Unit.SECONDS),
    HEAL_LINKS("heal: all links are up", Unit.SECONDS),
    HEAL_READY("heal: all nodes are ready", Unit.SECONDS),
    HEAL_NAMES("heal: all nodes find the one owner of each name", Unit.SECONDS),
    RESTART("rolling restart: all nodes", Unit.SECONDS),
    RESTART_LONGEST("rolling restart: the slowest node", Unit.SECONDS),
    HEAP("heap of a node at the end", Unit.BYTES);

    final String title;
    final Unit unit;

    Figure(String title, Unit unit) {
      this.title = title;
      this.unit = unit;
    }
  }

  private final SplitLayout layout;
  private final Path logs;
  private final Duration rest;
  private final Consumer<String> progress;
  private final List<LoadNode> hosts = new ArrayList<>();
  private final Map<Figure, Double> figures = new EnumMap<>(Figure.class);
  private long stepNanos;

  /** The cluster settles for the time {@code rest}, and is then watched as long. */
  SplitRun(SplitLayout layout, Path logs, Duration rest, Consumer<String> progress) {
    this.layout = layout;
    this.logs = logs;
    this.rest = rest;
    this.progress = progress;
  }

  Group group(String title) {
    var run = new Once<>(this::run);
    var rows = new ArrayList<Workload>();
    for (Figure figure : Figure.values()) {
      rows.add(
          Workload.single(
              title + ", " + figure.title,
              figure.unit,
              _ -> Objects.requireNonNull(run.get().get(figure))));
    }
    return new Group(title, rows);
  }

  private Map<Figure, Double> run() throws Exception {
    try (var network = NetnsNetwork.open(2);
        var jvms = JvmCluster.open(logs, LoadNode::isReadyLine)) {
      // Also the gossip key, because deriving one for each node would dominate the start.
      Files.writeString(SecretFile.create(logs, SECRET).path(), GossipKey.generate().encoded());
      launch(network, jvms, MAJORITY);
      launch(network, jvms, MINORITY);
      start();
      watchIdle();
      split(network);
      heal(network);
      restartEach();
      report(Figure.HEAP, sum("heap") / layout.nodes());
    }
    return figures;
  }

  private void launch(NetnsNetwork network, JvmCluster jvms, int side) throws InterruptedException {
    var arguments =
        List.of(
            layout.toString(),
            String.valueOf(side),
            logs.toString(),
            network.address(MAJORITY + 1),
            network.address(MINORITY + 1));
    int heapMb = HEAP_MB_PER_NODE * (layout.nodesOf(side).size() + 2);
    var launch =
        JvmLaunch.of(
                side == MAJORITY ? "majority" : "minority", SplitHost.class.getName(), arguments)
            .withPlace(network.place(side + 1))
            .withJvmOptions(JvmKind.TLS_REGISTRY.options())
            .withJvmOptions(List.of("-Xmx" + heapMb + "m"));
    hosts.add(LoadNode.start(jvms, launch));
    var _ = hosts.getLast().awaitReady();
  }

  private void start() throws InterruptedException {
    beginStep();
    var _ = sum("start");
    awaitWhole(Figure.START_MEMBERS, Figure.START_LINKS, Figure.START_READY);
    beginStep();
    var _ = sum("fill");
    reportTime(Figure.FILL);
    awaitOneOwnerEach();
  }

  private void watchIdle() throws IOException, InterruptedException {
    Thread.sleep(rest);
    long bytes = bytesSent();
    beginStep();
    var idle = new ServerProcesses(hosts.stream().map(LoadNode::pid).toList()).watch(rest);
    double bytesPerSecond = (bytesSent() - bytes) / Harness.secondsSince(stepNanos);
    report(Figure.IDLE_CPU, idle.percentOfACore() / layout.nodes());
    report(Figure.IDLE_WAKE_UPS, idle.wakeUpsPerSecond() / layout.nodes());
    report(Figure.IDLE_BYTES, bytesPerSecond / layout.nodes());
    report(Figure.IDLE_THREADS, sum("threads") / layout.nodes());
  }

  /** Of all interfaces in the two namespaces. A line has a name and eight counters of input. */
  private long bytesSent() throws IOException {
    long bytes = 0;
    for (LoadNode host : hosts) {
      for (String line : Files.readAllLines(Path.of("/proc/" + host.pid() + "/net/dev"))) {
        if (line.contains(":")) {
          bytes += Long.parseLong(line.strip().split("[: ]+", -1)[9]);
        }
      }
    }
    return bytes;
  }

  private void split(NetnsNetwork network) throws InterruptedException {
    network.split(List.of(List.of(MAJORITY + 1), List.of(MINORITY + 1)));
    beginStep();
    awaitAll("members", side -> layout.nodesOf(side).size());
    reportTime(Figure.SPLIT_MEMBERS);
    var _ = hosts.get(MAJORITY).ask("take");
    reportTime(Figure.SPLIT_NAMES);
    if (layout.hasVoters()) {
      checkNoOverlap();
    }
  }

  private void checkNoOverlap() throws InterruptedException {
    double[] granted = hosts.get(MAJORITY).askList("granted");
    double[] ended = hosts.get(MINORITY).askList("ended");
    long overlaps =
        IntStream.range(0, layout.names())
            .filter(name -> layout.sideOf(layout.homeOf(name)) == MINORITY)
            .filter(name -> ended[name] == 0 || ended[name] > granted[name])
            .count();
    checkState(overlaps == 0, "expected no name with two owners at once, got: %s", overlaps);
  }

  private void heal(NetnsNetwork network) throws InterruptedException {
    network.heal();
    beginStep();
    awaitWhole(Figure.HEAL_MEMBERS, Figure.HEAL_LINKS, Figure.HEAL_READY);
    awaitOneOwnerEach();
    reportTime(Figure.HEAL_NAMES);
  }

  private void restartEach() throws InterruptedException {
    beginStep();
    double longest = 0;
    for (int node = 0; node < layout.nodes(); node++) {
      long begun = System.nanoTime();
      var _ = hosts.get(layout.sideOf(node)).ask("restart " + node);
      awaitAll("links", _ -> layout.nodes());
      double seconds = Harness.secondsSince(begun);
      progress.accept("restarted %s in %.1f s".formatted(SplitLayout.name(node), seconds));
      longest = Math.max(longest, seconds);
    }
    reportTime(Figure.RESTART);
    report(Figure.RESTART_LONGEST, longest);
    awaitOneOwnerEach();
  }

  private void awaitWhole(Figure members, Figure links, Figure ready) throws InterruptedException {
    awaitAll("members", _ -> layout.nodes());
    reportTime(members);
    awaitAll("links", _ -> layout.nodes());
    reportTime(links);
    awaitAll("ready", _ -> layout.nodes());
    reportTime(ready);
  }

  /** A host replies to such a request with the number of its nodes that are not there yet. */
  private void awaitAll(String request, IntUnaryOperator nodesOfSide) throws InterruptedException {
    Poll.Check<RuntimeException> isDone =
        () ->
            LoadNode.askAll(hosts, side -> request + " " + nodesOfSide.applyAsInt(side)).stream()
                .allMatch(lacking -> lacking[0] == 0);
    if (!POLL.until(STEP_MAX, isDone)) {
      var _ = sum("explain");
      throw new IllegalStateException(
          "expected all nodes to pass '%s' in %s: see %s".formatted(request, STEP_MAX, logs));
    }
  }

  private void awaitOneOwnerEach() throws InterruptedException {
    if (!POLL.until(STEP_MAX, this::hasOneOwnerEach)) {
      throw new IllegalStateException(
          "expected %d running owners that all nodes find, got: %.0f owners"
              .formatted(layout.names(), sum("owners")));
    }
  }

  /** Whether as many owners run as there are names, and every node's lookups give just them. */
  private boolean hasOneOwnerEach() throws InterruptedException {
    List<double[]> owners = LoadNode.askAll(hosts, _ -> "owners");
    int count = owners.stream().mapToInt(it -> (int) it[0]).sum();
    int digest = owners.stream().mapToInt(it -> (int) it[1]).sum();
    return count == layout.names() && sum("agree " + digest) == hosts.size();
  }

  private double sum(String request) throws InterruptedException {
    return LoadNode.askAll(hosts, _ -> request).stream().mapToDouble(reply -> reply[0]).sum();
  }

  private void beginStep() {
    stepNanos = System.nanoTime();
  }

  private void reportTime(Figure figure) {
    report(figure, Harness.secondsSince(stepNanos));
  }

  private void report(Figure figure, double value) {
    figures.put(figure, value);
    progress.accept("%s: %.1f %s".formatted(figure.title, value, figure.unit.symbol()));
  }
}
