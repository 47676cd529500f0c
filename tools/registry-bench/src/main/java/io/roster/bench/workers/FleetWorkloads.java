package io.roster.bench.workers;

import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Threshold;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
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

/** Many workers: start time, idle CPU use, rebalancing and failover. */
public final class FleetWorkloads {

  private static final int WORKERS = 20_000;
  private static final int WARM_UPS = 3;

  /** A sample of this size contains a worker that is assigned to the new node. */
  private static final int SAMPLE = 100;

  /** Long enough for background work to finish after the start. */
  private static final Duration SETTLING = Duration.ofSeconds(15);

  /** A whole period of the slowest background task, the scan of the names. */
  private static final Duration REST = Duration.ofSeconds(60);

  private final BenchCluster cluster;

  /** The duration of the first warm-up start. Zero until measured. */
  private double firstSeconds;

  /** Zero until measured. */
  private double startSeconds;

  /** CPU use before the workers start. */
  private Map<JvmNode, Double> loadBefore = Map.of();

  public FleetWorkloads(BenchCluster cluster) {
    this.cluster = cluster;
  }

  public Group group() {
    return new Group(
        "fleet",
        List.of(
            Workload.of(
                "the first 20,000 workers run after their start", Unit.SECONDS, this::warmUp),
            Workload.of("20,000 workers run after their start", Unit.SECONDS, this::start)
                .withGoal(new Threshold.AtMost(5)),
            Workload.of(
                    "20,000 workers at rest: load of the busiest node",
                    Unit.PERCENT_OF_A_CORE,
                    this::rest)
                .withGoal(new Threshold.AtMost(2)),
            Workload.of("a node that joins has its share", Unit.SECONDS, this::join)
                .withGoal(new Threshold.AtMost(10)),
            Workload.of("all workers run again after a kill -9", Unit.SECONDS, this::kill)
                .withGoal(new Threshold.AtMost(4))));
  }

  /** Returns how long the first start took. */
  private double warmUp(Effort effort) throws InterruptedException {
    if (firstSeconds == 0) {
      firstSeconds = startAndStop(effort);
      for (int round = 1; round < WARM_UPS; round++) {
        var _ = startAndStop(effort);
      }
    }
    return firstSeconds;
  }

  private double startAndStop(Effort effort) throws InterruptedException {
    var names = names("warm-up-", effort);
    double seconds = WorkerDriver.start(cluster.node(), names);
    WorkerDriver.stop(cluster.node(), names);
    return seconds;
  }

  private double start(Effort effort) throws InterruptedException {
    if (startSeconds == 0) {
      var _ = warmUp(effort);
      loadBefore = load(effort);
      startSeconds = WorkerDriver.start(cluster.node(), names("worker-", effort));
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
    WorkerDriver.awaitUntil(
        begun, () -> names.stream().limit(SAMPLE).map(fleet::placeOf).anyMatch(joined::equals));
    WorkerDriver.awaitEach(names, name -> nodeOf(name).equals(fleet.placeOf(name)));
    return WorkerDriver.await(
        cluster.node(),
        begun,
        workers ->
            workers.stream().anyMatch(worker -> worker.belongsOn().equals(joined))
                && workers.stream().allMatch(FleetWorkloads::isOnAssignedNode));
  }

  private double kill(Effort effort) throws InterruptedException {
    var _ = start(effort);
    // Warms up a node that has just joined, because it will take over workers.
    var _ = startAndStop(effort);
    Thread.sleep(SETTLING.dividedBy(effort.divisor()));
    var killed = cluster.others().getFirst();
    long begun = System.nanoTime();
    killed.kill();
    var gone = new NodeName(killed.name());
    WorkerDriver.awaitEach(
        names("worker-", effort),
        name -> nodeOf(name).filter(node -> !node.equals(gone)).isPresent());
    return WorkerDriver.await(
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

  private static boolean isOnAssignedNode(WorkerView worker) {
    return worker.pid().map(pid -> pid.node().name()).equals(worker.belongsOn());
  }

  /** The idle CPU use of each node, in percent of one core. */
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
