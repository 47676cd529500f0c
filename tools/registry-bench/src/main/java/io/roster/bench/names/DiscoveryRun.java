package io.roster.bench.names;

import com.google.common.collect.Maps;
import io.roster.bench.Group;
import io.roster.bench.JvmKind;
import io.roster.bench.Peer;
import io.roster.bench.ResultLines;
import io.roster.bench.Rounds;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.load.LoadNode;
import io.roster.bench.names.NamesBench.Peers;
import io.roster.bench.store.Once;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Lists and watches from outside. Each system has the machine to itself, until it loses a server. A
 * second, young cluster is only filled and weighed, and then gives the crash in the first minute.
 */
final class DiscoveryRun {
  private static final int OTHER_WATCHES = 4_000;

  private final NamesPlan plan;
  private final boolean hasPeer;
  private final boolean hasQuorum;
  private final String title;
  private final Once<Map<String, Rounds>> roster;
  private final Once<Map<String, Rounds>> youngRoster;
  private final Once<Map<String, Rounds>> youngEtcd;
  private final Peer etcd = RegistryServers.etcdPeer((keys, _) -> onEtcd(keys));

  private DiscoveryRun(NamesPlan plan, String title, boolean hasPeer, boolean hasQuorum) {
    this.plan = plan;
    this.title = title;
    this.hasPeer = hasPeer;
    this.hasQuorum = hasQuorum;
    List<String> timed = NamesCluster.timed(JvmKind.REGISTRY);
    List<String> weighed = NamesCluster.weighed(JvmKind.REGISTRY);
    String young = title + "-young";
    roster =
        new Once<>(
            () ->
                RegistryServers.onRoster(
                    plan, title, hasQuorum, timed, it -> run(it, plan.warmUp())));
    youngRoster =
        new Once<>(() -> RegistryServers.onRoster(plan, young, hasQuorum, weighed, this::runYoung));
    youngEtcd = new Once<>(() -> RegistryServers.onEtcd(plan, young, this::runYoung));
  }

  static List<Group> groups(NamesPlan plan, Peers peers) {
    var plain = new DiscoveryRun(plan, "discovery", peers == Peers.ALL, false);
    var voters = new DiscoveryRun(plan, "quorum", peers == Peers.ALL, true);
    return List.of(voters.resident(peers), plain.group(), voters.group());
  }

  private Group resident(Peers peers) {
    var others = new ArrayList<Peer>();
    if (hasPeer) {
      others.add(RegistryServers.etcdPeer((_, _) -> youngEtcd.get()));
    }
    if (peers != Peers.NONE) {
      others.add(new ZooKeeperRun(plan).weighed());
    }
    return Group.of(
        "resident",
        resident("ready", "when ready", others),
        resident("filled", "with %,d names".formatted(plan.tenth()), others));
  }

  private Workload resident(String key, String when, List<Peer> peers) {
    var work =
        Workload.of("resident: a server " + when, Unit.BYTES, _ -> figure(youngRoster.get(), key));
    for (Peer peer : peers) {
      work = work.versus(peer, key);
    }
    return work;
  }

  private Group group() {
    return Group.of(
        title,
        compared("list", "list 10 of %,d names".formatted(plan.tenth()), Unit.MILLISECONDS, 2),
        compared("open", "open 1,000 watches of 10 names", Unit.MILLISECONDS, 2),
        compared("reach", "a new name reaches 1,000 watches", Unit.MILLISECONDS, 2),
        compared("kill", "the same, from the crash of a server", Unit.MILLISECONDS, 1)
            .atMost(1_200),
        compared("bulk", "register in bulk beside these watches", Unit.PER_SECOND, 5),
        compared("single", "register and unregister", Unit.MILLISECONDS, 1.5),
        row("others", "the same beside 4,000 other watches", Unit.TIMES).atMost(1.1),
        compared("crowd", "the longest beside a crowd of snapshots", Unit.MILLISECONDS, 1),
        row("lost", "names lost in the crash", Unit.TIMES).atMost(0));
  }

  /** Nodes without a quorum sync nothing to disk, so only their reads compare with etcd. */
  private Workload compared(String key, String work, Unit unit, double goal) {
    boolean isAlike = hasQuorum || key.equals("list") || key.equals("open");
    return hasPeer && isAlike ? row(key, work, unit).versus(etcd, key, goal) : row(key, work, unit);
  }

  private Workload row(String key, String work, Unit unit) {
    return Workload.of(
        title + ": " + work,
        unit,
        _ ->
            key.equals("kill")
                ? crashes(roster.get(), youngRoster.get())
                : figure(roster.get(), key));
  }

  private static Rounds figure(Map<String, Rounds> figures, String key) {
    return Objects.requireNonNull(figures.get(key));
  }

  private static Rounds crashes(Map<String, Rounds> warm, Map<String, Rounds> young) {
    return figure(warm, "kill").withFirstMinute(figure(young, "kill"));
  }

  private Map<String, Rounds> onEtcd(Set<String> keys) throws Exception {
    var figures =
        new HashMap<>(RegistryServers.onEtcd(plan, title, it -> run(it, plan.clientWarmUp())));
    if (keys.contains("kill")) {
      figures.put("kill", crashes(figures, youngEtcd.get()));
    }
    return figures;
  }

  private Rates fill(RegistryServers servers) throws InterruptedException {
    Rates clients = servers.addClients();
    servers.cluster().report("registering %,d names".formatted(plan.tenth()));
    var _ = clients.driver().ask("fill " + plan.tenth());
    return clients;
  }

  private double kill(RegistryServers servers, LoadNode clients) throws InterruptedException {
    Thread.sleep(plan.round());
    servers.cluster().report("killing a server");
    return clients.ask("kill " + servers.processes().pids().getLast());
  }

  private Map<String, Rounds> runYoung(RegistryServers servers) throws Exception {
    Rounds ready = servers.processes().residentBytes();
    LoadNode clients = fill(servers).driver();
    Rounds filled = servers.processes().residentBytes();
    var _ = clients.ask("crowd");
    return Map.of("ready", ready, "filled", filled, "kill", Rounds.of(kill(servers, clients)));
  }

  private Map<String, Rounds> run(RegistryServers servers, Duration warmUp)
      throws InterruptedException {
    NamesCluster cluster = servers.cluster();
    Rates filled = fill(servers);
    LoadNode clients = filled.driver();
    filled.warmUp(
        "single",
        "bulk",
        warmUp,
        () -> {
          Map<String, Double> round = round(clients);
          round.forEach(filled.early()::add);
          return rates(round);
        });
    var figures = new HashMap<String, List<Double>>();
    for (int i = 1; i <= NamesCluster.ROUNDS; i++) {
      Map<String, Double> round = round(clients);
      cluster.report("round " + i + ": " + Maps.transformValues(round, ResultLines::text));
      round.forEach((key, it) -> figures.computeIfAbsent(key, _ -> new ArrayList<>()).add(it));
    }
    figures.put("crowd", List.of(clients.ask("crowd")));
    figures.put("kill", List.of(kill(servers, clients)));
    Thread.sleep(plan.round());
    figures.put("lost", List.of(clients.ask("lost")));
    return Maps.transformEntries(figures, (key, warm) -> new Rounds(warm, filled.early().of(key)));
  }

  private static double[] rates(Map<String, Double> round) {
    return new double[] {
      1_000 / Objects.requireNonNull(round.get("single")), Objects.requireNonNull(round.get("bulk"))
    };
  }

  private Map<String, Double> round(LoadNode clients) throws InterruptedException {
    String time = " " + plan.round().dividedBy(2);
    var figures = new LinkedHashMap<String, Double>();
    figures.put("list", clients.ask("list" + time));
    double single = clients.ask("single" + time);
    figures.put("single", single);
    var _ = clients.ask("others " + OTHER_WATCHES);
    figures.put("others", clients.ask("single" + time) / single);
    figures.put("open", clients.ask("open"));
    var _ = clients.ask("gather");
    figures.put("bulk", clients.ask("bulk"));
    figures.put("reach", clients.ask("reach" + time));
    return figures;
  }
}
