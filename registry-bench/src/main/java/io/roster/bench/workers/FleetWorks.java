package io.roster.bench.workers;

import io.roster.bench.Effort;
import io.roster.bench.Goal;
import io.roster.bench.Group;
import io.roster.bench.Unit;
import io.roster.bench.Work;
import io.roster.bench.remote.BenchCluster;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerView;
import io.roster.testkit.cluster.JvmNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Many workers: their start, their rest, and what follows when a node joins or is killed. */
final class FleetWorks {

  private static final int WORKERS = 20_000;
  private static final int WARM_UPS = 3;

  /** Some of this many workers belong on a node that has joined. */
  private static final int SAMPLE = 100;

  /** Long enough for what the start has left to be done. */
  private static final Duration SETTLING = Duration.ofSeconds(15);

  private static final Duration REST = Duration.ofSeconds(20);

  private final BenchCluster cluster;

  /** How long the first start of a warm-up took; zero before it. */
  private double firstSeconds;

  /** How long the start took; zero before it. */
  private double startSeconds;

  /** By node, before the start. */
  private Map<JvmNode, Double> loadBefore = Map.of();

  FleetWorks(BenchCluster cluster) {
    this.cluster = cluster;
  }

  Group group() {
    return new Group(
        "fleet",
        List.of(
            Work.of("the first 20,000 workers run after their start", Unit.SECONDS, this::warmUp),
            Work.of("20,000 workers run after their start", Unit.SECONDS, this::start)
                .alone(new Goal.AtMost(5)),
            Work.of(
                    "20,000 workers at rest: load of the busiest node",
                    Unit.PERCENT_OF_A_CORE,
                    this::rest)
                .alone(new Goal.AtMost(2)),
            Work.of("a node that joins has its share", Unit.SECONDS, this::join)
                .alone(new Goal.AtMost(10)),
            Work.of("all workers run again after a kill -9", Unit.SECONDS, this::kill)
                .alone(new Goal.AtMost(4))));
  }

  /** Returns how long the first start took. */
  private double warmUp(Effort effort) throws InterruptedException {
    if (firstSeconds != 0) {
      return firstSeconds;
    }
    for (int round = 0; round < WARM_UPS; round++) {
      double seconds = startAndStop(effort);
      firstSeconds = firstSeconds == 0 ? seconds : firstSeconds;
    }
    return firstSeconds;
  }

  private double startAndStop(Effort effort) throws InterruptedException {
    var names = names("warm-up-", effort);
    double seconds = Workers.start(cluster.node(), names);
    Workers.stop(cluster.node(), names);
    return seconds;
  }

  private double start(Effort effort) throws InterruptedException {
    if (startSeconds == 0) {
      var _ = warmUp(effort);
      loadBefore = load(effort);
      startSeconds = Workers.start(cluster.node(), names("worker-", effort));
    }
    return startSeconds;
  }

  private static List<ProcessName> names(String prefix, Effort effort) {
    return IntStream.range(0, effort.count(WORKERS))
        .mapToObj(i -> new ProcessName(prefix + i))
        .toList();
  }

  private double rest(Effort effort) throws InterruptedException {
    var _ = start(effort);
    return load(effort).entrySet().stream()
        .mapToDouble(node -> node.getValue() - loadBefore.getOrDefault(node.getKey(), 0.0))
        .reduce(0, Math::max);
  }

  private double join(Effort effort) throws InterruptedException {
    var _ = start(effort);
    var joined = Optional.of(new NodeName("bench-d"));
    var _ = cluster.join("bench-d");
    long begun = System.nanoTime();
    var fleet = cluster.node().fleet();
    var names = names("worker-", effort);
    Workers.awaitUntil(
        begun, () -> names.stream().limit(SAMPLE).map(fleet::placeOf).anyMatch(joined::equals));
    Workers.awaitEach(names, name -> nodeOf(name).equals(fleet.placeOf(name)));
    return Workers.await(
        cluster.node(),
        begun,
        workers ->
            workers.stream().anyMatch(worker -> worker.belongsOn().equals(joined))
                && workers.stream().allMatch(FleetWorks::isWhereItBelongs));
  }

  private double kill(Effort effort) throws InterruptedException {
    var _ = start(effort);
    // A node may have joined seconds ago, and is to take a part of the workers.
    var _ = startAndStop(effort);
    var killed = cluster.others().getFirst();
    long begun = System.nanoTime();
    killed.kill();
    var gone = new NodeName(killed.name());
    Workers.awaitEach(
        names("worker-", effort),
        name -> nodeOf(name).filter(node -> !node.equals(gone)).isPresent());
    return Workers.await(
        cluster.node(),
        begun,
        workers ->
            workers.stream()
                .flatMap(worker -> worker.pid().stream())
                .noneMatch(pid -> pid.node().name().equals(gone)));
  }

  private Optional<NodeName> nodeOf(ProcessName name) {
    return cluster.node().names().whereis(name).map(Pid::nodeName);
  }

  private static boolean isWhereItBelongs(WorkerView worker) {
    return worker.pid().map(pid -> pid.node().name()).equals(worker.belongsOn());
  }

  /** The processor time of each node at rest, in hundredths of one core. */
  private Map<JvmNode, Double> load(Effort effort) throws InterruptedException {
    Thread.sleep(SETTLING.dividedBy(effort.divisor()));
    var before = new HashMap<JvmNode, Duration>();
    cluster.others().forEach(node -> before.put(node, processorTime(node)));
    long begun = System.nanoTime();
    Thread.sleep(REST.dividedBy(effort.divisor()));
    double nanos = System.nanoTime() - begun;
    var load = new HashMap<JvmNode, Double>();
    before.forEach(
        (node, used) -> load.put(node, 100 * processorTime(node).minus(used).toNanos() / nanos));
    return load;
  }

  private static Duration processorTime(JvmNode node) {
    return ProcessHandle.of(node.pid())
        .flatMap(process -> process.info().totalCpuDuration())
        .orElseThrow();
  }
}
