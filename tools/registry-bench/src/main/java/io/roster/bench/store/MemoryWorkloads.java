package io.roster.bench.store;

import io.roster.bench.Group;
import io.roster.bench.Suite;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.load.Rig;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** The rows of the benchmark for ids in the memory store, with their goals. */
final class MemoryWorkloads implements AutoCloseable {

  /** Three copies of a state of 200 bytes, and 300 bytes more for each. */
  private static final int IDLE_BYTES_MAX = 3 * (200 + 300);

  private final Rig rig;

  private final RunningCluster running;

  MemoryWorkloads(Rig rig) {
    this.rig = rig;
    running = new RunningCluster(rig);
  }

  /** The titles show this number of ids. A quick run uses fewer. */
  Suite suite(int ids) {
    return new Suite("workers", List.of(runningGroup(StoreWorkloads.text(ids)), idleGroup()));
  }

  private Group runningGroup(String ids) {
    int rounds = rig.plan().rounds();
    var latency = new Contest<>(rig, StoreWorkloads.SHORT_ROUNDS * rounds, running.latency(), null);
    var own = new Contest<>(rig, StoreWorkloads.SHORT_ROUNDS * rounds, running.ownIds(), null);
    var first = new Contest<>(rig, rounds, running.firstCalls(), null);
    var passivated = new Contest<>(rig, rounds, running.passivated(), null);
    var calls =
        List.of(
            Workload.of(
                "one caller: stored call, p50",
                Unit.MICROSECONDS,
                _ -> latency.ours(RunningCluster.Latency::stored)),
            Workload.rate(
                "1,000 callers, each with its own id",
                _ -> running.withFirstMinute(own.ours(CallRound::perSecond))),
            Workload.rate("first calls to " + ids + " new ids", _ -> first.ours(rate -> rate)),
            Workload.rate(
                "first calls, passivated a second later", _ -> passivated.ours(rate -> rate)),
            StoreWorkloads.heap(running));
    var others = StoreWorkloads.joinAndKill(rig, running, ids);
    return new Group("running", Stream.concat(calls.stream(), others.stream()).toList());
  }

  private Group idleGroup() {
    var heap =
        Workload.single(
                "heap for an idle id, on four nodes", Unit.BYTES, _ -> IdleHeap.bytesPerId(rig))
            .atMost(IDLE_BYTES_MAX);
    return Group.of("idle", heap).after(running::close);
  }

  @Override
  public void close() throws SQLException {
    running.close();
  }
}
