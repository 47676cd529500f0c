package io.roster.testkit.drill.internal.fleet;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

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

  public FleetDrill {
    checkArgument(
        leases >= 1 && leases <= LEASES_MAX,
        "expected 1 to %s leases, got: %s",
        LEASES_MAX,
        leases);
    checkArgument(
        faults > EARLY_FAULT, "expected more than %s faults, got: %s", EARLY_FAULT, faults);
  }

  public FleetVerdict run(Path logs, Consumer<String> progress) throws InterruptedException {
    try (var nodes = new FleetNodes(logs, hasQuorum)) {
      progress.accept(hasQuorum ? "starting 3 voters" : "starting 3 nodes without voters");
      nodes.start(FleetNodes.NAMES);
      try (var users = new FleetUsers(nodes.linkAddresses(), leases, progress)) {
        progress.accept("opening %d leases, locks and watches".formatted(leases));
        users.start();
        long earlyHeap = 0;
        for (int fault = 1; fault <= faults; fault++) {
          users.fill();
          String done = inject(fault, nodes, users);
          Thread.sleep(CALM);
          users.awaitRenewals();
          int lost = users.count(FleetSeat.Problem.LEASE_LOST);
          progress.accept(
              "fault %2d of %d: %-12s  least time left %5d ms, %d leases lost so far"
                  .formatted(fault, faults, done, users.takeLeastMillis(), lost));
          if (fault == EARLY_FAULT) {
            earlyHeap = nodes.settledHeapBytes();
          }
        }
        long lastHeap = nodes.settledHeapBytes();
        FleetVerdict.Harm harm = users.finish();
        return new FleetVerdict(leases, faults, users.replaced(), harm, earlyHeap, lastHeap);
      }
    }
  }

  /** Returns what it did, once the node runs again. */
  private static String inject(int fault, FleetNodes nodes, FleetUsers users)
      throws InterruptedException {
    if (fault % 3 == 0) {
      String name = FleetNodes.NAMES.getLast();
      nodes.node(name).pause();
      Thread.sleep(PAUSE);
      nodes.node(name).resume();
      return "paused " + name;
    }
    String name = FleetNodes.NAMES.get(fault % 2);
    boolean isKill = fault % 3 == 2;
    if (isKill) {
      nodes.node(name).kill();
    } else if (!nodes.node(name).stop(FleetNodes.TIMEOUT)) {
      throw new IllegalStateException("node " + name + ": did not stop after SIGTERM");
    }
    users.awaitRenewals(); // the two others must do without it
    nodes.start(List.of(name));
    return (isKill ? "killed " : "restarted ") + name;
  }
}
