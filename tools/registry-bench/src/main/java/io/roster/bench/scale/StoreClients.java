package io.roster.bench.scale;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.math.Quantiles;
import io.roster.core.identity.NodeId;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.internal.Databases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** The real store clients of many nodes, each with the periodic requests of an idle node. */
final class StoreClients {

  /** As after a month, because the counters travel as text. */
  private static final long FIRST_BEAT = 13_000_000;

  private final List<Database> clients = new ArrayList<>();
  private final List<NodeId> nodes = new ArrayList<>();
  private final Queue<Double> beatMillis = new ConcurrentLinkedQueue<>();
  private final AtomicInteger failures = new AtomicInteger();
  private final ScheduledExecutorService threads;

  private StoreClients(ScheduledExecutorService threads) {
    this.threads = threads;
  }

  static void measure(DatabaseMeter meter, int count)
      throws StoreException, IOException, InterruptedException {
    String cluster = count + " store clients";
    var run = new StoreClients(Executors.newScheduledThreadPool(2 * count));
    try (var _ = run.threads) {
      for (int i = 0; i < count; i++) {
        NodeOptions options = meter.options(cluster, i);
        run.clients.add(Databases.open(options).orElseThrow());
        run.nodes.add(new NodeId(options.name(), System.currentTimeMillis()));
      }
      run.openShards();
      for (int i = 0; i < count; i++) {
        run.start(i);
      }
      meter.watchIdle(cluster, count, run.beatMillis::clear);
      var times = Quantiles.percentiles().indexes(50, 99).compute(List.copyOf(run.beatMillis));
      times.forEach((rank, millis) -> meter.report(cluster, "heartbeat: p" + rank, millis, "ms"));
      meter.report(cluster, "failed requests", run.failures.get(), "");
    } finally {
      run.clients.forEach(Database::close);
    }
  }

  private void openShards() throws StoreException {
    Database store = clients.getFirst();
    var _ = store.nodes().choose(new NodeTable.Side(1, Set.copyOf(nodes)));
    long term = 1_000 * System.currentTimeMillis();
    var openings =
        IntStream.range(0, DatabaseMeter.SHARDS)
            .mapToObj(
                i ->
                    Ownership.unopened(new ShardId("cart", i))
                        .openedBy(nodes.get(i % nodes.size()), term))
            .map(header -> new WorkerStore.Opening(0, header))
            .toList();
    for (var batch : Lists.partition(openings, WorkerStore.BATCH_MAX)) {
      var _ = store.open(batch);
    }
  }

  /** The first beat, which reads all lists, ends before the next node starts. */
  private void start(int index) throws StoreException {
    Database store = clients.get(index);
    NodeId self = nodes.get(index);
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 7_000 + index);
    Set<NodeId> others = Set.copyOf(Sets.difference(Set.copyOf(nodes), Set.of(self)));
    var beats = new AtomicInteger();
    var _ = store.nodes().beat(new NodeTable.Presence(self, address, others, FIRST_BEAT));
    repeat(
        index,
        200,
        () -> {
          long start = System.nanoTime();
          var _ =
              store
                  .nodes()
                  .beat(
                      new NodeTable.Presence(
                          self, address, others, FIRST_BEAT + beats.incrementAndGet()));
          return beatMillis.add((System.nanoTime() - start) / 1e6);
        });
    repeat(
        index,
        1_000,
        () -> {
          store.verify();
          return true;
        });
    repeat(index, 2_000L * nodes.size(), store::headers);
    if (index == 0) {
      repeat(index, 500, () -> store.due(Set.of("cart"), WorkerStore.Due.START, 1, 1_000));
    }
  }

  private void repeat(int index, long millis, Callable<?> request) {
    Runnable counted =
        () -> {
          try {
            var _ = request.call();
          } catch (Exception _) {
            failures.incrementAndGet();
          }
        };
    var _ =
        threads.scheduleAtFixedRate(
            counted, millis * index / nodes.size(), millis, TimeUnit.MILLISECONDS);
  }
}
