package io.roster.bench.names;

import io.roster.bench.Group;
import io.roster.bench.JvmKind;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.Threshold;
import io.roster.bench.Workload;
import io.roster.bench.load.BenchTls;
import io.roster.bench.names.NamesBench.Peers;
import io.roster.bench.store.Once;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Registrations of clients on three voters. No system's clients have a copy of the names. */
final class LeaseRates {
  private static final String MANY = "1,000 threads of 12 clients register";

  private final String title;
  private final Peers peers;
  private final Once<Map<String, Rounds>> roster;
  private final Peer etcd;
  private final Peer zooKeeper;

  private LeaseRates(
      String title, JvmKind kind, Once<NamesPlan> plan, Peers peers, Peer zooKeeper) {
    this.title = title;
    this.peers = peers;
    this.zooKeeper = zooKeeper;
    List<String> options = NamesCluster.timed(kind);
    RegistryServers.Job<Map<String, Rounds>> job = servers -> measure(servers, plan.get());
    roster = new Once<>(() -> RegistryServers.onRoster(plan.get(), title, true, options, job));
    etcd = RegistryServers.etcdPeer((_, _) -> RegistryServers.onEtcd(plan.get(), title, job));
  }

  static Group plain(NamesPlan plan, Peers peers, Peer zooKeeper) {
    var rates =
        new LeaseRates("leases", JvmKind.REGISTRY, new Once<>(() -> plan), peers, zooKeeper);
    return Group.of(
        rates.title,
        rates.row("a client registers and unregisters", "pairs", new Threshold.None()),
        rates.row(MANY, "many", new Threshold.Ratio(5)));
  }

  static Group encrypted(NamesPlan plain, Peers peers) {
    var plan = new Once<>(() -> plain.with(BenchTls.create(plain.logs().resolve("certificates"))));
    var rates =
        new LeaseRates("tls", JvmKind.TLS_REGISTRY, plan, peers, ZooKeeperRun.encrypted(plan));
    return Group.of(rates.title, rates.row(MANY, "many", new Threshold.None()));
  }

  private Workload row(String work, String key, Threshold versusZooKeeper) {
    var row =
        Workload.rate(title + ": " + work, _ -> Objects.requireNonNull(roster.get().get(key)));
    if (peers == Peers.ALL) {
      row = row.versus(etcd, key);
    }
    return peers == Peers.NONE ? row : row.versus(zooKeeper, key, versusZooKeeper);
  }

  private static Map<String, Rounds> measure(RegistryServers servers, NamesPlan plan)
      throws Exception {
    Rates clients = servers.addClients().warmUp("pairs", "many", plan.warmUp());
    return Map.of("pairs", clients.rate("pairs"), "many", clients.rate("many"));
  }
}
