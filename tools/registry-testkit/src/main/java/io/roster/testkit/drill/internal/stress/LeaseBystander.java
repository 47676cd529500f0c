package io.roster.testkit.drill.internal.stress;

import static com.google.common.base.Preconditions.checkState;
import static io.roster.testkit.drill.internal.stress.StressCluster.NODES;
import static io.roster.testkit.drill.internal.stress.StressCluster.PATIENCE;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.server.CallResult;
import io.roster.net.client.Lease;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A client of the first node that holds a lease with a name and a lock, and calls a process on each
 * node in turn. A process of its own on the first node is linked to those.
 */
final class LeaseBystander implements AutoCloseable {
  /** With a node's number, the name of a process that only the bystander calls. */
  static final String SERVER = "quiet-";

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final StressCluster cluster;
  private final RosterClient client;
  private final String name;
  private final Lease lease;
  private final Thread caller;
  private final List<String> failures = new ArrayList<>();
  private int calls;
  private long slowestNanos;
  private volatile boolean isClosed;

  /** The caller closes {@code client}. */
  LeaseBystander(StressCluster cluster, RosterClient client, String name)
      throws InterruptedException {
    this.cluster = cluster;
    this.client = client;
    this.name = name;
    var _ = cluster.ask(1, "link", name + "-link");
    lease = client.lease(TTL);
    checkState(lease.register(name, Map.of()) && lease.lock(name + "-lock", PATIENCE).isPresent());
    NODES.forEach(this::call); // the first calls load classes
    caller = Thread.ofPlatform().daemon().name("bystander").start(this::callInTurn);
  }

  /** Runs in the first node. The process has the name as long as it has all its links. */
  static Registration link(RosterNode node, String name) {
    var peers =
        NODES.stream().map(it -> node.names().await(SERVER + it, PATIENCE).orElseThrow()).toList();
    Pid linked =
        node.system()
            .spawn(
                self -> {
                  peers.forEach(self::link);
                  var _ = self.receive();
                });
    return node.names().register(name, linked);
  }

  private void callInTurn() {
    while (!isClosed) {
      long start = System.nanoTime();
      call(NODES.get(calls++ % NODES.size()));
      slowestNanos = Math.max(slowestNanos, System.nanoTime() - start);
      Uninterruptibles.sleepUninterruptibly(PAUSE);
    }
  }

  private void call(int node) {
    if (client.ref(SERVER + node).call(StressServer::ping, PATIENCE)
        instanceof CallResult.Failed<?>(var failure)) {
      failures.add(failure.toString());
    }
  }

  /** What the bystander no longer has, as another node sees it. */
  List<String> losses() throws InterruptedException {
    var lost = new ArrayList<String>();
    try (var other = cluster.connect(NODES.getLast());
        var rival = other.lease(TTL)) {
      if (!lease.isAlive() || rival.register(name, Map.of())) {
        lost.add("lease");
      }
      if (rival.lock(name + "-lock", Duration.ZERO).isPresent()) {
        lost.add("lock");
      }
      if (rival.register(name + "-link", Map.of())) {
        lost.add("link");
      }
    }
    return lost;
  }

  /** Ends the calls. */
  BurstVerdict.Calls calls() {
    close();
    return new BurstVerdict.Calls(calls, Duration.ofNanos(slowestNanos).toMillis(), failures);
  }

  @Override
  public void close() {
    isClosed = true;
    Uninterruptibles.joinUninterruptibly(caller);
  }
}
