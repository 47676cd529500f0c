package io.roster.bench.names;

import static com.google.common.base.Preconditions.checkState;

import io.roster.bench.FirstMinute;
import io.roster.bench.Group;
import io.roster.bench.Harness;
import io.roster.bench.JvmKind;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.Threshold;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.discovery.HttpRegistry;
import io.roster.bench.load.LoadNode;
import io.roster.bench.load.NameRounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What a registry does on most days. Each row has three new voters, and then three servers of etcd.
 */
record EverydayRun(NamesPlan plan, boolean hasPeer) {
  private static final int LEASES = 5_000;
  private static final int WAITERS = 100;

  List<Group> groups() {
    return List.of(
        group(
            "light",
            "a registration over HTTP, 45 to 60 s after the start",
            Unit.MILLISECONDS,
            new Threshold.Ratio(1),
            this::light),
        group(
            "rest",
            "the servers' CPU with %,d leases".formatted(leases()),
            Unit.PERCENT_OF_A_CORE,
            new Threshold.Ratio(2),
            this::rest),
        group(
            "locks",
            "hand-overs among 100 waiters",
            Unit.PER_SECOND,
            new Threshold.None(),
            this::locks));
  }

  private Group group(
      String title, String work, Unit unit, Threshold goal, RegistryServers.Job<Rounds> job) {
    List<String> options = NamesCluster.timed(JvmKind.REGISTRY);
    var row =
        Workload.of(
            title + ": " + work,
            unit,
            _ -> RegistryServers.onRoster(plan, title, true, options, job));
    Peer etcd =
        RegistryServers.etcdPeer((_, _) -> Map.of(title, RegistryServers.onEtcd(plan, title, job)));
    return Group.of(title, hasPeer ? row.versus(etcd, title, goal) : row);
  }

  /** In a full run, three names a second for a minute. Returns the times of its last quarter. */
  private Rounds light(RegistryServers servers) throws Exception {
    long gap = plan.round().toNanos() / 6;
    long whole = plan.round().toNanos() * 30;
    long begun = System.nanoTime();
    var http = servers.http().call();
    servers.cluster().report("registering a few names a second");
    var millis = new ArrayList<Double>();
    for (int i = 0; millis.isEmpty() || System.nanoTime() - begun < whole; i++) {
      int port = http.ports().get(i % NamesCluster.NODES);
      String name = NameRounds.name(HttpRegistry.PREFIX, i);
      long sent = System.nanoTime();
      http.lease().register(port, name);
      if (sent - begun >= whole * 3 / 4) {
        millis.add(1_000 * Harness.secondsSince(sent));
      }
      http.lease().unregister(port, name);
      TimeUnit.NANOSECONDS.sleep(sent + gap - System.nanoTime());
    }
    return new Rounds(millis);
  }

  private int leases() {
    return Math.min(LEASES, plan.tenth());
  }

  private Rounds rest(RegistryServers servers) throws Exception {
    LoadNode clients = servers.addClients().driver();
    var _ = clients.ask("settle " + leases());
    servers.cluster().report("the leases are open");
    Duration round = plan.round().multipliedBy(5).dividedBy(2); // etcd's client renews every 5 s
    Rounds percent =
        new FirstMinute()
            .measure(
                plan.warmUp(),
                NamesCluster.ROUNDS,
                () -> servers.processes().percentOfACore(round));
    int left = (int) clients.ask("settled");
    checkState(left == leases(), "expected %s leases to last, got: %s", leases(), left);
    return percent;
  }

  private Rounds locks(RegistryServers servers) throws Exception {
    LoadNode clients = servers.addClients().driver();
    var _ = clients.ask("queue " + WAITERS);
    servers.cluster().report("the waiters take turns");
    return new FirstMinute()
        .measure(
            plan.warmUp(), NamesCluster.ROUNDS, () -> clients.ask("hand-overs " + plan.round()));
  }
}
