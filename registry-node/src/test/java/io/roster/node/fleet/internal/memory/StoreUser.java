package io.roster.node.fleet.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.LocalPartitions;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.proto.memory.wire.MemoryOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A node that uses a memory store as the shards do. It repeats what fails. */
public final class StoreUser {

  public static final String TYPE = "cart";

  private static final AtomicLong TERMS = new AtomicLong(1_000);

  public final MemoryStore store;

  /** The headers that it has opened or declared. */
  final Map<ShardId, Ownership> ownerships = new ConcurrentHashMap<>();

  private final NodeId node;

  public StoreUser(String name, MemoryPartitions partitions) {
    node = new NodeId(new NodeName(name), 1);
    store = new MemoryStore(partitions, ownerships::values);
  }

  /** A node of this side, which has found the store. */
  public static StoreUser on(String name, LocalPartitions side) {
    var user = new StoreUser(name, new Direct(side, Long.MAX_VALUE, 1));
    user.survey();
    return user;
  }

  /** Reaches local partitions at once. */
  record Direct(LocalPartitions local, long bytesMax, int nodes) implements MemoryPartitions {

    @Override
    public void submit(Request request, Consumer<MemoryOutcome> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<MemoryOutcome> call(List<Request> requests) {
      return requests.stream().map(request -> local.run(request, nextMicros())).toList();
    }

    @Override
    public NodeTable.Side side() {
      var all = IntStream.rangeClosed(1, nodes).mapToObj(i -> new NodeId(new NodeName("n" + i), 1));
      return new NodeTable.Side(0, all.collect(Collectors.toSet()));
    }

    @Override
    public boolean isFounder() {
      return true;
    }

    @Override
    public long localBytes() {
      return local.bytes() * Math.min(nodes, COPIES) / nodes;
    }
  }

  /** Leaves room for the terms of joins. */
  static long nextMicros() {
    return TERMS.addAndGet(100);
  }

  static void pass(Duration time) {
    TERMS.addAndGet(time.toMillis() * 1_000);
  }

  public static ProcessName id(int number) {
    return new ProcessName(TYPE + "/" + number);
  }

  public static ShardId shardOf(ProcessName id) {
    return ShardId.of(TYPE, id, Keys.SHARDS);
  }

  public static <T> T retry(Callable<T> attempt) {
    try {
      return attempt.call();
    } catch (Exception first) {
      if (!(first instanceof StoreException)) {
        throw new IllegalStateException(first);
      }
      return await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptionsInstanceOf(StoreException.class)
          .until(attempt, _ -> true);
    }
  }

  public Census.Report survey() {
    return retry(() -> store.census.survey(nextMicros()));
  }

  /** Opens a shard, unless this node owns it. */
  public Ownership own(ShardId shard) {
    Ownership stored =
        retry(() -> store.headers(List.of(shard))).stream()
            .findAny()
            .orElse(Ownership.unopened(shard));
    if (!stored.isOwnedBy(node)) {
      var opening = new WorkerStore.Opening(stored.term(), stored.openedBy(node, nextMicros()));
      stored = retry(() -> store.open(List.of(opening))).getFirst();
      assertThat(stored).isEqualTo(opening.next());
    }
    ownerships.put(shard, stored);
    return stored;
  }

  public Ownership declare(ProcessName name, String args) {
    long generation = nextMicros();
    var header =
        new Ownership(ShardId.declared(name), "job", generation, generation, Optional.empty());
    var worker = new WorkerStore.Declaration(header, ByteString.copyFromUtf8(args));
    Ownership stored = retry(() -> store.declare(List.of(worker))).getFirst();
    ownerships.put(stored.shard(), stored);
    return stored;
  }

  private Ownership own(ProcessName worker) {
    return own(worker.value().startsWith(TYPE + "/") ? shardOf(worker) : ShardId.declared(worker));
  }

  public Row load(ProcessName worker) {
    var load = new WorkerStore.Load(own(worker), worker, true);
    return retry(() -> store.load(List.of(load))).getFirst();
  }

  /** The state and then the kept states. */
  public List<String> read(ProcessName worker) {
    Row row = load(worker);
    return Stream.concat(row.state().stream(), row.kept().stream().map(Kept::state))
        .map(ByteString::toStringUtf8)
        .toList();
  }

  /** The next change of a worker. A {@code PUT} merges all kept states. */
  public Change change(ProcessName worker, Change.Kind kind, String state) {
    Row row = load(worker);
    return new Change(
        own(worker),
        worker,
        kind,
        Math.max(0, row.version()),
        ByteString.copyFromUtf8(state),
        row.kept().stream().map(Kept::id).toList(),
        row.state(),
        false,
        Optional.empty());
  }

  public Change.Result commit(Change change) {
    return retry(() -> store.commit(List.of(change))).getFirst();
  }

  public void write(ProcessName worker, String state) {
    assertThat(commit(change(worker, Change.Kind.PUT, state))).isEqualTo(Change.Result.COMMITTED);
  }

  public void delete(ProcessName worker) {
    assertThat(commit(change(worker, Change.Kind.DELETE, ""))).isEqualTo(Change.Result.COMMITTED);
  }
}
