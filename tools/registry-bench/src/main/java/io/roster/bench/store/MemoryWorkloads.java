package io.roster.bench.store;

import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Peer;
import io.roster.bench.Threshold;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.load.BenchStore;
import io.roster.bench.load.Rig;
import io.roster.bench.pekko.DurablePeer;
import io.roster.bench.store.StoreWorkloads.Peers;
import io.roster.testkit.postgres.LocalPostgres;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The rows of the benchmark for ids in the memory store, with their peers and goals. */
public final class MemoryWorkloads implements AutoCloseable {

  /** Three copies of a state of 200 bytes, and 300 bytes more for each. */
  private static final int IDLE_BYTES_MAX = 3 * (200 + 300);

  private final Rig rig;
  private final String ids;
  private final RunningCluster running;

  private final Peer pekko;

  /** The titles show {@code ids}. A quick run uses fewer. */
  MemoryWorkloads(Rig rig, Peers peers, int ids) {
    this.rig = rig;
    this.ids = StoreWorkloads.text(ids);
    running = new RunningCluster(rig);

    pekko = new PeerAlone(new PekkoOnPostgres(rig), peers == Peers.ALL, running);
  }

  public Group runningGroup() {
    var calls =
        List.of(
            Workload.of(
                "one caller: stored call, p50",
                Unit.MICROSECONDS,
                _ -> running.latency.get().stored()),
            Workload.rate("1,000 callers, each with its own id", _ -> running.ownIdsRate()),
            Workload.rate(
                    "first calls to " + ids + " new ids", _ -> running.firstCalls.get().perSecond())
                .versus(pekko, DurablePeer.NEW_IDS, 1.5),
            Workload.rate("first calls, passivated a second later", _ -> running.passivatedRate())
                .versus(pekko, DurablePeer.NEW_IDS, 1.5),
            StoreWorkloads.heap(running));
    var others = StoreWorkloads.joinAndKill(running, ids);
    return new Group("running", Stream.concat(calls.stream(), others.stream()).toList());
  }

  public Group idleGroup() {
    var heap =
        Workload.of("heap for an idle id, on four nodes", Unit.BYTES, _ -> IdleHeap.bytesPerId(rig))
            .withGoal(new Threshold.AtMost(IDLE_BYTES_MAX));
    return new Group("idle", List.of(heap)).after(running::close);
  }

  @Override
  public void close() throws SQLException {
    running.close();
  }

  /** The peer that sets the goal for new ids, on a temporary server. */
  private record PekkoOnPostgres(Rig rig) implements Peer {

    @Override
    public String title() {
      return "Pekko on PostgreSQL";
    }

    @Override
    public boolean isInstalled() {
      return LocalPostgres.missing().isEmpty();
    }

    @Override
    public String absence() {
      return "needs an installed PostgreSQL";
    }

    @Override
    public Map<String, Double> measure(Set<String> keys, Effort effort) throws Exception {
      try (var server = LocalPostgres.start()) {
        var store = new BenchStore(server.url());
        var onPostgres = new Rig(rig.plan(), store, rig.jvmOptions(), rig.logs(), rig.progress());
        return DurablePeer.batching(onPostgres).measure(keys, effort);
      }
    }
  }
}
