package io.roster.bench.names;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.remote.Baseline;
import io.roster.bench.store.Once;
import io.roster.bench.zookeeper.ZooKeeperClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Three ZooKeeper servers, which start when a row first needs them. */
final class ZooKeeperRun implements AutoCloseable {

  /** Every server's JVM has all names in a cache, as a node has. */
  final Peer cached;

  /** A lookup would have to ask a server. */
  final Peer uncached;

  private final NamesCluster cluster;
  private @Nullable Path data;

  ZooKeeperRun(NamesPlan plan) {
    cluster = new NamesCluster(plan, "zookeeper");
    var warm = new Once<>(() -> startWarm(plan));
    var clients =
        new Once<>(
            () ->
                warm.get()
                    .cluster()
                    .addClients(ZooKeeperClients.class)
                    .warmUp("single-uncached", "many-uncached", plan.clientWarmUp()));
    var race = new Once<>(() -> Race.run(warm.get().cluster(), !plan.warmUp().isZero()));
    cached =
        new Baseline(
            "ZooKeeper",
            Map.of(
                "single",
                _ -> warm.get().rate("single"),
                "many",
                _ -> warm.get().rate("many"),
                "owners",
                _ -> Rounds.of(race.get().owners()),
                "race",
                _ -> race.get().rate()));
    uncached =
        new Baseline(
            "ZooKeeper, no caches",
            Map.of(
                "single",
                _ -> warm.get().rate("single-uncached"),
                "many",
                _ -> warm.get().rate("many-uncached"),
                "clients-single",
                _ -> clients.get().rate("single-uncached"),
                "clients-many",
                _ -> clients.get().rate("many-uncached")));
  }

  private Rates startWarm(NamesPlan plan) throws IOException, InterruptedException {
    data = Files.createTempDirectory("roster-bench-zookeeper");
    cluster.startZooKeeper(data);

    return new Rates(plan, cluster, cluster.node(0)).warmUp("single", "many", plan.warmUp());
  }

  @Override
  public void close() {
    cluster.close();
    try {
      if (data != null) {
        MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
        data = null;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
