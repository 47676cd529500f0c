package io.roster.testkit.drill.workers;

import io.roster.testkit.drill.internal.workers.WorkerCluster;
import io.roster.testkit.network.NetnsNetwork;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** The network, database and nodes that the drills of workers share. */
final class DrillStage {

  /** Where a drill runs. With {@code isIpv6}, always in namespaces, which have only IPv6. */
  record Site(Path logs, boolean isIpv6) {}

  /** A drill, from the start of the nodes to its result. */
  @FunctionalInterface
  interface Play<T> {
    T run(WorkerCluster cluster, Nemesis nemesis) throws InterruptedException;
  }

  private DrillStage() {}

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
        var cluster =
            new WorkerCluster(site.logs(), contents, network, database.url(), options.voters())) {
      progress.accept(
          "starting %d nodes of the cluster %s".formatted(options.nodes(), cluster.name()));
      startNodes(cluster, options);
      return play.run(cluster, new Nemesis(cluster, database, options, progress));
    } finally {
      network.ifPresent(NetnsNetwork::close);
    }
  }

  private static void startNodes(WorkerCluster cluster, WorkerDrillOptions options)
      throws InterruptedException {
    int founders = Math.max(1, options.voters());
    startNodes(cluster, 1, founders);
    startNodes(cluster, founders + 1, options.nodes());
  }

  private static void startNodes(WorkerCluster cluster, int first, int last)
      throws InterruptedException {
    for (int node = first; node <= last; node++) {
      cluster.start(node);
    }
    for (int node = first; node <= last; node++) {
      cluster.awaitReady(node);
    }
  }
}
