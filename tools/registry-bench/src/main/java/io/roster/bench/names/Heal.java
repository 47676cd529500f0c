package io.roster.bench.names;

import io.roster.bench.Harness;
import io.roster.bench.load.LoadNode;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.network.NetnsNetwork;
import java.io.IOException;
import java.util.List;

/** Splits three nodes in network namespaces, registers the same names on both sides, and heals. */
final class Heal {

  private Heal() {}

  /** In seconds. The first heal runs code that the JVMs have not compiled yet. */
  record Times(double first, double second) {}

  static Times twice(NamesPlan plan) throws IOException, InterruptedException {
    String secret = SecretFile.create(plan.logs(), "secret").path().toString();
    try (var network = NetnsNetwork.open(NamesCluster.NODES);
        var cluster = new NamesCluster(plan, "split")) {
      cluster.start(
          host ->
              cluster.addNode(
                  network.place(host), "secret=" + secret, "address=" + network.address(host)));
      double first = seconds(network, cluster, NameRange.of("first-", plan.tenth()));
      cluster.awaitMembers();
      var _ = cluster.node(0).ask("stop");
      return new Times(first, seconds(network, cluster, NameRange.of("second-", plan.tenth())));
    }
  }

  /** The seconds until every node finds the older owner of each name and all losers have exited. */
  private static double seconds(NetnsNetwork network, NamesCluster cluster, NameRange names)
      throws InterruptedException {
    network.split(List.of(List.of(1, 2), List.of(3)));
    cluster.tell(index -> "sees " + (index < 2 ? 2 : 1));
    cluster.tell(index -> "grant " + NameRange.of(names.prefix() + "on-" + index + "-", 1));

    LoadNode older = cluster.node(0);
    LoadNode newer = cluster.node(2);
    for (LoadNode node : List.of(older, newer)) {
      cluster.report("registering %,d names on %s".formatted(names.size(), node.name()));
      // A loser exits, which would release its other names without a conflict.
      var _ = node.ask("spawn " + names.size());
      var _ = node.ask("contend " + names);
    }
    cluster.tell(index -> "owned " + names + " " + (index < 2 ? older : newer).name());
    var _ = cluster.takeFailed("the split");

    network.heal();
    long begun = System.nanoTime();
    cluster.tellAll("owned " + names + " " + older.name());
    cluster.report("all lookups agree after %.2f s".formatted(Harness.secondsSince(begun)));
    var _ = newer.ask("exits");
    double seconds = Harness.secondsSince(begun);
    double winners = older.ask("alive");
    if (winners != names.size()) {
      throw new IllegalStateException(
          "expected %d winners to keep running, got: %.0f".formatted(names.size(), winners));
    }
    return seconds;
  }
}
