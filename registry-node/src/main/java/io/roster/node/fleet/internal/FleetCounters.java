package io.roster.node.fleet.internal;

import io.roster.core.machine.Part;
import io.roster.net.internal.Waits;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.internal.host.report.RunningWorkers;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.ShardNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Reads the counts of workers and moves on the fleet's part, for a caller on any thread. */
record FleetCounters(
    Part part,
    RunningWorkers running,
    ShardNode node,
    LocalShards shards,
    BooleanSupplier isClosed) {

  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

  List<MoveView> moves() {
    return query(() -> running.moves(node.moves()), List.of());
  }

  FleetStats stats() {
    return query(
        () -> running.stats(shards.workerCount(), node.moves()),
        new FleetStats(0, 0, 0, 0, 0, 0, Duration.ZERO, 0));
  }

  private <T> T query(Supplier<T> query, T ifClosed) {
    return isClosed.getAsBoolean()
        ? ifClosed
        : Waits.await(CompletableFuture.supplyAsync(query, part), QUERY_TIMEOUT, ifClosed);
  }
}
