package io.roster.bench.names;

import io.roster.bench.JvmKind;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.store.Once;
import io.roster.bench.zookeeper.ZooKeeperClients;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * ZooKeeper as a peer, each time on three new servers. Many callers always share twelve sessions in
 * a fourth JVM, which is twice as fast as one session.
 */
record ZooKeeperRun(NamesPlan plan) {

  private interface Job {
    Map<String, Rounds> run(NamesCluster servers) throws Exception;
  }

  /** Every server's JVM has all names in a cache, as a node has. */
  Peer cached() {
    return timed("ZooKeeper", "");
  }

  /** A lookup would have to ask a server. */
  Peer uncached() {
    return timed("ZooKeeper, no caches", "-uncached");
  }

  /** Without caches. The plan with the certificates is created only if the peer runs. */
  static Peer encrypted(Once<NamesPlan> plan) {
    return Peer.of(
        "ZooKeeper, no caches",
        (keys, _) -> {
          var peer = new ZooKeeperRun(plan.get());
          return peer.run(
              "-tls", NamesCluster.timed(JvmKind.PLAIN), it -> peer.time(it, "-uncached", keys));
        });
  }

  Peer weighed() {
    var options = new ArrayList<>(NamesCluster.weighed(JvmKind.PLAIN));
    options.remove("-XX:+UseTransparentHugePages"); // they trade memory for speed

    return Peer.of("ZooKeeper, no caches", (_, _) -> run("-young", options, this::weigh));
  }

  private Peer timed(String title, String suffix) {
    return Peer.of(
        title,
        (keys, _) -> run(suffix, NamesCluster.timed(JvmKind.PLAIN), it -> time(it, suffix, keys)));
  }

  private Map<String, Rounds> time(NamesCluster servers, String suffix, Set<String> keys)
      throws Exception {
    String single = "single" + suffix;
    String many = "many" + suffix;
    Rates clients = servers.addClients(ZooKeeperClients.class);
    var leader = new Rates(plan, servers, servers.node(0));
    clients.warmUp(
        single,
        many,
        plan.warmUp(),
        () -> {
          if (keys.contains("single")) {
            var _ = leader.warmUpRound(single);
          }
          return new double[] {clients.warmUpRound(single), clients.warmUpRound(many)};
        });
    var race = new Once<>(() -> Race.run(servers, !plan.warmUp().isZero()));
    var figures = new HashMap<String, Rounds>();
    for (String key : keys) {
      figures.put(
          key,
          switch (key) {
            case "single" -> leader.rate(single);
            case "pairs" -> clients.rate(single);
            case "many" -> clients.rate(many);
            case "owners" -> Rounds.of(race.get().owners());
            case "race" -> race.get().rate();
            default -> throw new IllegalArgumentException("expected a workload, got: " + key);
          });
    }
    return figures;
  }

  private Map<String, Rounds> weigh(NamesCluster servers) throws Exception {
    Rounds ready = servers.processes().residentBytes();
    var _ = servers.addClients(ZooKeeperClients.class).driver().ask("fill " + plan.tenth());
    return Map.of("ready", ready, "filled", servers.processes().residentBytes());
  }

  private Map<String, Rounds> run(String suffix, List<String> jvmOptions, Job job)
      throws Exception {
    try (var servers = new NamesCluster(plan, "zookeeper" + suffix, jvmOptions)) {
      servers.startZooKeeper();
      return job.run(servers);
    }
  }
}
