package io.roster.testkit.drill.workers;

import io.roster.testkit.drill.internal.workers.CpuTimes;
import io.roster.testkit.drill.internal.workers.WorkerCluster;
import io.roster.testkit.network.NetnsNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/** The network, database, nodes and faults that the drills of workers share. Not thread-safe. */
final class DrillStage {
  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final int STEAL_PERCENT_MIN = 3;

  private final WorkerDrillOptions options;
  private final WorkerCluster cluster;
  private final Consumer<String> progress;
  private final Random random;
  private final Nemesis nemesis;
  private int faults;

  /** Where a drill runs. With {@code isIpv6}, always in namespaces, which have only IPv6. */
  record Site(Path logs, boolean isIpv6) {}

  /** A drill, from the start of the nodes to its result. */
  @FunctionalInterface
  interface Play<T> {
    T run(DrillStage stage) throws InterruptedException;
  }

  /** Starts the work of the clients. */
  @FunctionalInterface
  interface Traffic {
    void start() throws InterruptedException;
  }

  /** Waits until the clients work again after a fault, and describes what they have seen. */
  @FunctionalInterface
  interface Recovery {
    String await(long faultNanos) throws InterruptedException;
  }

  private DrillStage(
      WorkerDrillOptions options,
      WorkerCluster cluster,
      DrillDatabase database,
      Consumer<String> progress) {
    this.options = options;
    this.cluster = cluster;
    this.progress = progress;
    this.random = new Random(options.seed());
    this.nemesis = new Nemesis(cluster, database, options, random, progress);
  }

  /** Starts the nodes, runs the drill, and stops everything. */
  static <T> T run(
      WorkerDrillOptions options,
      Site site,
      WorkerCluster.Contents contents,
      Consumer<String> progress,
      Play<T> play)
      throws InterruptedException {
    Optional<NetnsNetwork> network =
        options.needsNetwork() || site.isIpv6()
            ? Optional.of(NetnsNetwork.open(options.clientHosts().getLast(), site.isIpv6()))
            : Optional.empty();
    try (var database = DrillDatabase.open(options, network, site.logs());
        var cluster = new WorkerCluster(site.logs(), contents, network, database.url())) {
      var stage = new DrillStage(options, cluster, database, progress);
      stage.startNodes();
      return play.run(stage);
    } finally {
      network.ifPresent(NetnsNetwork::close);
    }
  }

  private void startNodes() throws InterruptedException {
    progress.accept(
        "starting %d nodes of the cluster %s".formatted(options.nodes(), cluster.name()));
    cluster.start(1);
    cluster.awaitReady(1);
    for (int node = 2; node <= options.nodes(); node++) {
      cluster.start(node);
    }
    for (int node = 2; node <= options.nodes(); node++) {
      cluster.awaitReady(node);
    }
  }

  WorkerCluster cluster() {
    return cluster;
  }

  int faults() {
    return faults;
  }

  List<Step> steps() {
    return nemesis.steps();
  }

  /** Starts the traffic, and lets it run without a fault. */
  void warmUp(Traffic traffic) throws InterruptedException {
    nemesis.warmUp();
    traffic.start();
    Thread.sleep(WARM_UP);
  }

  /**
   * Injects all faults in random order, in rounds, until the time is up. Throws {@link
   * IllegalStateException} if the cluster does not recover from one.
   */
  void injectFaults(Recovery recovery) throws InterruptedException {
    long began = System.nanoTime();
    var order = new ArrayList<WorkerFault>();
    while (faults < options.faults().size()
        || System.nanoTime() - began < options.time().toNanos()) {
      if (order.isEmpty()) {
        order.addAll(options.faults());
        Collections.shuffle(order, random);
      }
      long beginNanos = System.nanoTime();
      var cpu = CpuTimes.read();
      faults++;
      nemesis.inject(order.removeFirst());
      progress.accept("  recovered: " + recovery.await(beginNanos) + stealSince(cpu));
    }
  }

  /** Explains late answers on a virtual machine. */
  private static String stealSince(CpuTimes before) {
    long percent = CpuTimes.read().percentStolenSince(before);
    return percent < STEAL_PERCENT_MIN ? "" : " (CPU steal: %d %%)".formatted(percent);
  }
}
