package io.roster.testkit.drill.internal.stress;

import static com.google.common.base.Preconditions.checkState;
import static io.roster.testkit.drill.internal.stress.StressCluster.PATIENCE;
import static java.net.http.HttpRequest.BodyPublishers.noBody;
import static java.net.http.HttpResponse.BodyHandlers.ofLines;
import static java.net.http.HttpResponse.BodyHandlers.ofString;

import com.google.gson.JsonParser;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.locks.LockResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The rounds of a {@link ChurnDrill}. Each uses names that begin with its {@code id}, which is
 * never repeated. Some things are closed and others abandoned, because the two end differently.
 */
final class Churn {
  private static final int PROCESSES = 100;
  private static final int LEASES = 10;
  private static final Duration TTL = Duration.ofSeconds(10);

  private Churn() {}

  /**
   * Returns the number of processes.
   *
   * @param peer the name of a lasting process on another node
   */
  static int inNode(RosterNode node, String id, String peer) throws InterruptedException {
    Pid remote = node.names().await(peer, PATIENCE).orElseThrow();
    var owners = new HashMap<ProcessName, Pid>();
    for (int i = 0; i < PROCESSES; i++) {
      String name = id + "-process-" + i;
      Pid pid = StressModule.spawn(node);
      owners.put(new ProcessName(name), pid);
      var _ = node.groups().join(name, pid);
      var _ = node.groups().scope(id).join(name, pid);
      var _ = node.groups().scope(id).monitor(name + "-empty", pid);
      var _ = node.topics().subscribe(id, pid);
      var _ = node.topics().subscribe(name, pid);
      node.names().watch(name, _ -> {}).close();
    }
    var results = node.names().registerAll(owners).values();
    var _ = node.topics().publish(id, new StressServer.Stop(0));
    checkState(results.stream().allMatch(Registration.Registered.class::isInstance), results);
    var _ = node.names().await(id + "-absent", Duration.ofMillis(1));
    Pid holder =
        node.system()
            .spawn(
                self -> {
                  self.link(remote);
                  var _ = self.monitor(remote);
                  var _ = node.names().ref(peer).call(StressServer::ping, PATIENCE).orElseThrow();
                  var lock = node.locks().lock(id + "-abandoned", PATIENCE);
                  checkState(lock instanceof LockResult.Acquired, lock);
                });
    var end = node.system().awaitExit(holder, PATIENCE).orElseThrow();
    checkState(end instanceof ExitReason.Normal || end instanceof ExitReason.NoProcess, end);
    var numbers = new AtomicInteger();
    var leases = Tally.atOnce(LEASES, () -> useRegistry(node, id + numbers.incrementAndGet()));
    checkState(leases.served() == LEASES, leases);
    var elected = new CountDownLatch(1);
    try (var _ = node.elect(id + "-leader", Map.of(), TTL, _ -> elected.countDown())) {
      checkState(elected.await(PATIENCE.toSeconds(), TimeUnit.SECONDS), "%s has no leader", id);
    }
    return PROCESSES;
  }

  /** With a client that stays, and with one that goes without closing what it has opened. */
  static void asClients(RosterClient lasting, RosterClient passing, String id) {
    var _ = useRegistry(lasting, id + "-client");
    lasting.subscribe(id, String.class, _ -> {}).close();
    var _ = passing.subscribe(id, String.class, _ -> {});
    var _ = passing.follow(id, _ -> {});
    checkState(passing.lease(TTL).register(id + "-passing", Map.of()));
    var deleted = lasting.worker(StressServer.WORKER, id + "-deleted");
    var _ = deleted.call(StressServer::ping, PATIENCE).orElseThrow();
    deleted.cast(new StressServer.Stop(0));
    var expiring = passing.worker(StressServer.WORKER, id + "-expiring");
    var _ = expiring.withKey(id).call(StressServer::ping, PATIENCE).orElseThrow();
  }

  private static long useRegistry(ClusterRegistry registry, String id) {
    try (var _ = registry.follow(id, _ -> {});
        var lease = registry.lease(TTL, id)) {
      checkState(lease.register(id, Map.of("id", id)), "%s is taken", id);
      return lease.lock(id + "-lock", PATIENCE).orElseThrow();
    }
  }

  /** The watch ends with its connection, and the lease expires. */
  static void overHttp(StressCluster cluster, int node, String id) throws InterruptedException {
    try (var _ = cluster.send(cluster.http(node, "watch?prefix=" + id), ofLines()).body()) {
      String reply = cluster.send(cluster.http(node, "lease").POST(noBody()), ofString()).body();
      String lease = JsonParser.parseString(reply).getAsJsonObject().get("lease").getAsString();
      for (String kind : new String[] {"names", "locks"}) {
        var request = cluster.http(node, kind + "/" + id + "-http-" + kind);
        var _ = cluster.send(request.header("Roster-Lease", lease).PUT(noBody()), ofString());
      }
    }
  }
}
