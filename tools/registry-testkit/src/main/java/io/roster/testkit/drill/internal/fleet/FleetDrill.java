package io.roster.testkit.drill.internal.fleet;

import static com.google.common.base.Preconditions.checkArgument;
import static io.roster.testkit.cluster.internal.LocalNodes.READY_TIMEOUT;

import com.google.common.collect.Lists;
import io.roster.net.client.RosterClient;
import io.roster.testkit.agent.DrillModule;
import io.roster.testkit.drill.internal.LeaseStage;
import io.roster.testkit.drill.internal.LoopbackHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Takes a fleet of leases, each with a name, a lock and a watch, through restarts, kills and pauses
 * of three nodes. The third is only paused, so that whatever a node leaks adds up there.
 *
 * <p>The leases last 15 s, and ten holders are replaced each second. Those who have lost their
 * lease are replaced before each fault. The heap is measured when the recovery from a fault has
 * ended.
 */
public record FleetDrill(int leases, int faults, boolean hasQuorum) {
  private static final int LEASES_MAX = 20_000;

  /** By then, every node has had a fault and holds what it needs to recover. */
  private static final int EARLY_FAULT = 5;

  /** Longer than a quorum lease, so that the other nodes take over. */
  private static final Duration PAUSE = Duration.ofSeconds(6);

  private static final Duration CALM = Duration.ofSeconds(3);
  private static final Duration SETTLING = Duration.ofSeconds(5);
  private static final int NODES = 3;

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms512m",
          "-Xmx512m",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:MarkSweepDeadRatio=0", // or a full collection leaves garbage behind
          DrillModule.ENABLE);

  public FleetDrill {
    checkArgument(
        leases >= 1 && leases <= LEASES_MAX,
        "expected 1 to %s leases, got: %s",
        LEASES_MAX,
        leases);
    checkArgument(
        faults > EARLY_FAULT, "expected more than %s faults, got: %s", EARLY_FAULT, faults);
  }

  public FleetVerdict run(Path logs, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (var hosts = LoopbackHosts.withoutRelay(NODES, logs)) {
      progress.accept(hasQuorum ? "starting 3 voters" : "starting 3 nodes without voters");
      Path data = logs.resolve("data-" + UUID.randomUUID());
      var stage =
          new LeaseStage(
              hosts, hasQuorum ? NODES : 0, node -> flags(data.resolve("n" + node)), JVM_OPTIONS);
      stage.start(NODES);
      String secret = Files.readString(hosts.clientSecret()).strip();
      IntFunction<RosterClient> connect =
          i -> LeaseStage.client(hosts.gossip(i % NODES + 1), secret).connect();
      try (var users = new FleetUsers(connect, leases, progress)) {
        progress.accept("opening %d leases, locks and watches".formatted(leases));
        users.start();
        long earlyHeap = 0;
        for (int fault = 1; fault <= faults; fault++) {
          users.fill();
          String done = inject(fault, stage, users);
          Thread.sleep(CALM);
          users.awaitRenewals();
          int lost = users.count(FleetSeat.Problem.LEASE_LOST);
          progress.accept(
              "fault %2d of %d: %-12s  least time left %5d ms, %d leases lost so far"
                  .formatted(fault, faults, done, users.takeLeastMillis(), lost));
          if (fault == EARLY_FAULT) {
            earlyHeap = settledHeapBytes(stage);
          }
        }
        long lastHeap = settledHeapBytes(stage);
        FleetVerdict.Harm harm = users.finish();
        return new FleetVerdict(leases, faults, users.replaced(), harm, earlyHeap, lastHeap);
      }
    }
  }

  private List<String> flags(Path data) {
    var flags = Lists.newArrayList("--preset=lan", "--ready-within=" + READY_TIMEOUT.toSeconds());
    if (!hasQuorum) {
      flags.add("--data-dir=" + data); // a voter gets one from its host
    }
    return flags;
  }

  /** Returns what it did, once the node runs again. */
  private static String inject(int fault, LeaseStage stage, FleetUsers users)
      throws InterruptedException {
    if (fault % 3 == 0) {
      stage.pause(NODES, PAUSE);
      return "paused n" + NODES;
    }
    int node = fault % 2 + 1;
    boolean isKill = fault % 3 == 2;
    if (isKill) {
      stage.node(node).kill();
    } else if (!stage.node(node).stop(READY_TIMEOUT)) {
      throw new IllegalStateException("node n" + node + ": did not stop after SIGTERM");
    }
    users.awaitRenewals(); // the two others must do without it
    stage.restart(node);
    return (isKill ? "killed n" : "restarted n") + node;
  }

  /** A recovery holds further copies for a while, so this waits until the heap stops shrinking. */
  private static long settledHeapBytes(LeaseStage stage) throws InterruptedException {
    var _ = stage.awaitHazelcast();
    long before;
    long bytes = Long.MAX_VALUE;
    do {
      before = bytes;
      Thread.sleep(SETTLING);
      bytes = liveHeapBytes(stage);
    } while (bytes < before - before / 100);
    return bytes;
  }

  /** The sum over all nodes, because leases and watches move between them. */
  private static long liveHeapBytes(LeaseStage stage) throws InterruptedException {
    long sum = 0;
    for (int node : stage.numbers()) {
      sum += stage.ask(stage.node(node), "heap").longNumber(1);
    }
    return sum;
  }
}
