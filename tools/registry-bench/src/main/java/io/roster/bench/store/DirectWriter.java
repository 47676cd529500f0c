package io.roster.bench.store;

import static io.roster.bench.store.StoreNode.COUNTER;

import com.google.protobuf.ByteString;
import io.roster.bench.load.BenchStore;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.internal.Databases;
import io.roster.worker.WorkerType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Reads and writes the ids of one type with the store's own statements, while no node uses the
 * store.
 */
final class DirectWriter implements AutoCloseable {

  private static final int REPORT_EVERY = 500_000;
  private static final NodeId OWNER = new NodeId(new NodeName("writer"), 1);

  private final Database database;
  private final WorkerType<?, ?, ?> type;
  private final Map<ShardId, Ownership> ownerships = new HashMap<>();

  private DirectWriter(Database database, WorkerType<?, ?, ?> type) {
    this.type = type;
    this.database = database;
  }

  /** Opens the store and takes all shards of the counters. */
  static DirectWriter open(BenchStore.Space space) throws StoreException {
    return open(space, COUNTER);
  }

  static DirectWriter open(BenchStore.Space space, WorkerType<?, ?, ?> type) throws StoreException {
    var options =
        NodeOptions.loopback("writer").withCluster(space.cluster()).withStore(space.url());
    var writer = new DirectWriter(Databases.open(options).orElseThrow(), type);
    try {
      writer.takeShards();
      return writer;
    } catch (StoreException | RuntimeException e) {
      writer.database.close();
      throw e;
    }
  }

  private void takeShards() throws StoreException {
    // Only a refresh returns the current side. No node gets to see this row.
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    var side = database.nodes().beat(new NodeTable.Presence(OWNER, address, Set.of(), 1)).side();
    var _ = database.nodes().choose(new NodeTable.Side(side.version() + 1, Set.of(OWNER)));
    database.nodes().leave(OWNER);
    var stored = new HashMap<ShardId, Ownership>();
    database.headers().forEach(header -> stored.put(header.shard(), header));
    var openings =
        IntStream.range(0, database.shardsPerType())
            .mapToObj(index -> new ShardId(type.alias(), index))
            .map(shard -> stored.getOrDefault(shard, Ownership.unopened(shard)))
            .map(old -> new WorkerStore.Opening(old.term(), old.openedBy(OWNER, old.term() + 1)))
            .toList();
    database.open(openings).forEach(header -> ownerships.put(header.shard(), header));
  }

  ByteString read(String id) throws StoreException {
    var name = type.nameOf(id);
    var load = new WorkerStore.Load(ownership(name), name, false);
    return database.load(List.of(load)).getFirst().state().orElseThrow();
  }

  /** Prepares a write over the version {@code base}, which is zero for a new id. */
  Change put(String id, long base, ByteString state) {
    var name = type.nameOf(id);
    return new Change(ownership(name), name, Change.Kind.PUT, base, state, List.of());
  }

  /** Stores the same row for each of so many idle ids. */
  void fill(int ids, ByteString row, Consumer<String> progress) throws StoreException {
    for (int from = 0; from < ids; from += WorkerStore.BATCH_MAX) {
      if (from % REPORT_EVERY == 0) {
        progress.accept(String.format(Locale.ROOT, "storing ids: %,d of %,d", from, ids));
      }
      commit(
          IntStream.range(from, Math.min(ids, from + WorkerStore.BATCH_MAX))
              .mapToObj(i -> put(StoreNode.IDLE_PREFIX + i, 0, row))
              .toList());
    }
  }

  void commit(List<Change> changes) throws StoreException {
    for (Change.Result result : database.commit(changes)) {
      if (result != Change.Result.COMMITTED) {
        throw new IllegalStateException("expected a committed write, got: " + result);
      }
    }
  }

  private Ownership ownership(ProcessName name) {
    var shard = ShardId.of(type.alias(), name, database.shardsPerType());
    return ownerships.getOrDefault(shard, Ownership.unopened(shard));
  }

  @Override
  public void close() throws StoreException {
    try (database) {
      database.release(List.copyOf(ownerships.values()));
    }
  }
}
