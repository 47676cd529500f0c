package io.roster.bench.names;

import io.roster.bench.Group;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.load.LoadNode;
import io.roster.bench.store.Once;
import io.roster.testkit.cluster.Place;
import java.io.IOException;
import java.util.List;

/** The live heap of leased names with all their copies, on the average node of three. */
final class LeasedHeap {
  private static final int LABELS = 60;

  /** Fills each node's log of changes, whose size does not depend on the names. */
  private static final int LOGGED_CHANGES = 16_384;

  private LeasedHeap() {}

  static Group group(NamesPlan plan, boolean hasQuorum) {
    String title = hasQuorum ? "bytes-quorum" : "bytes";
    var bytes = new Once<>(() -> measure(plan, title, hasQuorum));
    return Group.of(
        title,
        Workload.single(title + ": a leased name", Unit.BYTES, _ -> bytes.get().get(0)).atMost(550),
        Workload.single(title + ": with one label", Unit.BYTES, _ -> bytes.get().get(1)),
        Workload.single(title + ": with 60 labels", Unit.BYTES, _ -> bytes.get().get(2))
            .atMost(4_000));
  }

  private static List<Double> measure(NamesPlan plan, String title, boolean hasQuorum)
      throws IOException, InterruptedException {
    try (var cluster = new NamesCluster(plan, title)) {
      cluster.start(_ -> hasQuorum ? cluster.addVoter() : cluster.addNode(Place.HERE));
      LoadNode clients = cluster.addClients(LeaseClients.class).driver();
      int few = plan.tenth() / 5;
      cluster.tell(index -> "fill " + NameRange.of("log-" + index, LOGGED_CHANGES));
      var _ = weigh(cluster, clients, NameRange.of("warm-", few / 4), 0);
      return List.of(
          weigh(cluster, clients, NameRange.of("plain-", plan.tenth()), 0),
          weigh(cluster, clients, NameRange.of("one-", few), 1),
          weigh(cluster, clients, NameRange.of("many-", few), LABELS));
    }
  }

  private static double weigh(NamesCluster cluster, LoadNode clients, NameRange names, int labels)
      throws InterruptedException {
    double before = cluster.sum("heap");
    cluster.report("registering %,d names with %d labels".formatted(names.size(), labels));
    var _ = clients.ask("hold " + names + " " + labels);
    cluster.tellAll("find " + names);
    return (cluster.sum("heap") - before) / cluster.size() / names.size();
  }
}
