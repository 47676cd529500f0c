package io.roster.node.fleet.internal;

import io.roster.net.internal.Waits;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.MoveView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Reads the counts of workers and moves on the fleet's part, for a caller on any thread. */
record FleetCounters(ShardAssembly base, BooleanSupplier isClosed) {

  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

  List<MoveView> moves() {
    return query(() -> base.running.moves(base.node.moves()), List.of());
  }

  FleetStats stats() {
    return query(
        () -> base.running.stats(base.shards.workerCount(), base.node.moves()),
        new FleetStats(0, 0, 0, 0, 0, 0, Duration.ZERO, 0));
  }

  private <T> T query(Supplier<T> query, T ifClosed) {
    return isClosed.getAsBoolean()
        ? ifClosed
        : Waits.await(CompletableFuture.supplyAsync(query, base.part), QUERY_TIMEOUT, ifClosed);
  }
}
