package io.roster.bench.names;

import com.google.common.collect.Maps;
import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Peer;
import io.roster.bench.Program;
import io.roster.bench.ResultLines;
import io.roster.bench.Rounds;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.discovery.EtcdCluster;
import io.roster.bench.discovery.ServiceWork;
import io.roster.bench.load.LoadNode;
import io.roster.bench.store.Once;
import io.roster.testkit.cluster.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists and watches from outside. Each system has the machine to itself, until it loses a server.
 */
final class DiscoveryRun {
  private static final int OTHER_WATCHES = 4_000;

  private final NamesPlan plan;
  private final boolean hasPeer;
  private final String title;
  private final Once<Map<String, Rounds>> roster;
  private final Peer etcd = new Etcd();

  private DiscoveryRun(NamesPlan plan, String title, boolean hasPeer, boolean hasQuorum) {
    this.plan = plan;
    this.title = title;
    this.hasPeer = hasPeer;
    roster = new Once<>(() -> onRoster(hasQuorum));
  }

  static Group withoutQuorum(NamesPlan plan, boolean hasPeer) {
    return new DiscoveryRun(plan, "discovery", hasPeer, false).group();
  }

  static Group withQuorum(NamesPlan plan) {
    return new DiscoveryRun(plan, "quorum", false, true).group();
  }

  private Group group() {
    return Group.of(
        title,
        compared("list", "list 10 of %,d names".formatted(plan.tenth()), Unit.MILLISECONDS, 2),
        compared("open", "open 1,000 watches of 10 names", Unit.MILLISECONDS, 2),
        compared("reach", "a new name reaches 1,000 watches", Unit.MILLISECONDS, 2),
        compared("kill", "the same, from the crash of a server", Unit.MILLISECONDS, 1),
        compared("bulk", "register in bulk beside these watches", Unit.PER_SECOND, 5),
        compared("single", "register and unregister", Unit.MILLISECONDS, 1.5),
        row("others", "the same beside 4,000 other watches", Unit.TIMES).atMost(1.1),
        compared("crowd", "the longest beside a crowd of snapshots", Unit.MILLISECONDS, 1),
        row("lost", "names lost in the crash", Unit.TIMES).atMost(0));
  }

  private Workload compared(String key, String work, Unit unit, double goal) {
    return hasPeer ? row(key, work, unit).versus(etcd, key, goal) : row(key, work, unit);
  }

  private Workload row(String key, String work, Unit unit) {
    return Workload.of(
        title + ": " + work, unit, _ -> Objects.requireNonNull(roster.get().get(key)));
  }

  private Map<String, Rounds> onRoster(boolean hasQuorum) throws Exception {
    try (var cluster = new NamesCluster(plan, title)) {
      cluster.start(_ -> hasQuorum ? cluster.addVoter() : cluster.addNode(Place.HERE));
      long victim = (long) cluster.node(NamesCluster.NODES - 1).ask("pid");
      return run(cluster, "roster", cluster.clientAddresses(), victim, plan.warmUp());
    }
  }

  private final class Etcd implements Peer {
    @Override
    public String title() {
      return "etcd";
    }

    @Override
    public boolean isInstalled() {
      return Program.areInstalled("etcd");
    }

    @Override
    public Map<String, Rounds> measure(Set<String> keys, Effort effort) throws Exception {
      try (var servers = new EtcdCluster();
          var clients = new NamesCluster(plan, "etcd")) {
        List<String> addresses =
            servers.start(NamesCluster.freePorts(2 * NamesCluster.NODES), plan.logs());
        return run(clients, "etcd", addresses, servers.lastPid(), plan.clientWarmUp());
      }
    }
  }

  private Map<String, Rounds> run(
      NamesCluster cluster, String system, List<String> servers, long victim, Duration warmUp)
      throws InterruptedException {
    List<String> arguments = Stream.concat(Stream.of(system), servers.stream()).toList();
    LoadNode clients = cluster.addClients(ServiceWork.class, arguments).driver();
    cluster.report("registering %,d names".formatted(plan.tenth()));
    var _ = clients.ask("fill " + plan.tenth());
    new Rates(plan, cluster, clients).warmUp("single", "bulk", warmUp, () -> rates(round(clients)));
    var figures = new HashMap<String, List<Double>>();
    for (int i = 1; i <= NamesCluster.ROUNDS; i++) {
      Map<String, Double> round = round(clients);
      cluster.report("round " + i + ": " + Maps.transformValues(round, ResultLines::text));
      round.forEach((key, it) -> figures.computeIfAbsent(key, _ -> new ArrayList<>()).add(it));
    }
    figures.put("crowd", List.of(clients.ask("crowd")));
    Thread.sleep(plan.round());
    cluster.report("killing a server");
    figures.put("kill", List.of(clients.ask("kill " + victim)));
    Thread.sleep(plan.round());
    figures.put("lost", List.of(clients.ask("lost")));
    return Maps.transformValues(figures, Rounds::new);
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
