package io.roster.junit.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.RowIndex;
import io.roster.node.fleet.internal.store.ShardId;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A database in one JVM, for test clusters and the simulator. It outlasts {@link #close}. */
public final class InMemoryDatabase implements Database, NodeTable {

  private record Stored(long version, long generation, Optional<ByteString> state) {

    boolean isDeleted() {
      return state.filter(RowBytes::isDeleted).isPresent();
    }
  }

  private final String id;
  private final int shardsPerType;
  private final Map<ShardId, Ownership> headers = new LinkedHashMap<>();
  private final Map<ShardId, ByteString> args = new HashMap<>();
  private final Map<String, NavigableMap<String, Stored>> rows = new HashMap<>();
  private final RowIndex index = new RowIndex();
  private final Map<String, Long> counts = new HashMap<>();
  private final List<Kept> kept = new ArrayList<>();
  private final SequencedMap<NodeId, Presence> nodes = new LinkedHashMap<>();
  private Side side = Side.NONE;
  private long generations;
  private long lastDeclared;

  public InMemoryDatabase(String id, int shardsPerType) {
    this.id = id;
    this.shardsPerType = shardsPerType;
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public String location() {
    return "a database in memory";
  }

  @Override
  public List<String> warnings() {
    return List.of();
  }

  @Override
  public void close() {}

  @Override
  public int shardsPerType() {
    return shardsPerType;
  }

  @Override
  public synchronized List<Ownership> headers() {
    return List.copyOf(headers.values());
  }

  @Override
  public synchronized List<Ownership> headers(List<ShardId> shards) {
    return shards.stream().distinct().map(headers::get).filter(Objects::nonNull).toList();
  }

  @Override
  public synchronized List<Ownership> declare(List<Declaration> workers) {
    for (Declaration worker : workers) {
      if (headers.putIfAbsent(worker.ownership().shard(), worker.ownership()) == null) {
        args.put(worker.ownership().shard(), worker.args());
        lastDeclared = Math.max(lastDeclared, worker.ownership().generation());
      }
    }
    return headers(workers.stream().map(worker -> worker.ownership().shard()).toList());
  }

  @Override
  public synchronized void remove(List<Ownership> workers) {
    for (Ownership worker : workers) {
      Ownership stored = headers.get(worker.shard());
      if (stored != null && stored.generation() == worker.generation()) {
        delete(stored, worker.shard().key());
      }
    }
  }

  @Override
  public synchronized List<Ownership> open(List<Opening> openings) {
    for (Opening opening : openings) {
      Ownership next = opening.next();
      Ownership stored = headers.get(next.shard());
      boolean isExpected =
          stored == null
              ? opening.over() == 0 && !next.shard().isDeclared()
              : opening.over() == stored.term();
      if (isExpected && side.nodes().contains(next.owner().orElseThrow())) {
        headers.put(next.shard(), next);
      }
    }
    return headers(openings.stream().map(opening -> opening.next().shard()).toList());
  }

  @Override
  public synchronized void release(List<Ownership> ownerships) {
    ownerships.forEach(
        ownership -> headers.replace(ownership.shard(), ownership, ownership.released()));
  }

  @Override
  public synchronized List<Row> load(List<Load> loads) {
    return loads.stream().map(this::load).toList();
  }

  private Row load(Load load) {
    Stored row = rowsOf(load.ownership().type()).get(load.name().value());
    return new Row(
        row == null ? 0 : row.version,
        row == null ? Optional.empty() : row.state,
        args.getOrDefault(load.ownership().shard(), ByteString.EMPTY),
        kept.stream()
            .filter(it -> load.withKept() && isOf(it, load.ownership(), load.name()))
            .toList());
  }

  @Override
  public synchronized List<Change.Result> commit(List<Change> changes) {
    return changes.stream().map(this::commit).toList();
  }

  private Change.Result commit(Change change) {
    if (!change.ownership().equals(headers.get(change.ownership().shard()))) {
      return Change.Result.FENCED;
    }
    return switch (change.kind()) {
      case CONFIRM -> Change.Result.COMMITTED;
      case PUT, ERASE -> write(change);
      case DELETE -> {
        Stored row = rowsOf(change.ownership().type()).get(change.name().value());
        if (row != null
            && row.version != change.base()
            && !change.ownership().shard().isDeclared()) {
          yield Change.Result.CONFLICT;
        }
        delete(change.ownership(), change.name());
        yield Change.Result.COMMITTED;
      }
    };
  }

  private Change.Result write(Change change) {
    var table = rowsOf(change.ownership().type());
    Stored before = table.getOrDefault(change.name().value(), new Stored(0, 0, Optional.empty()));
    boolean isPut = change.kind() == Change.Kind.PUT;
    if (before.version != change.base() && (isPut || before.version != 0)) {
      return before.version == change.base() + 1 ? Change.Result.COMMITTED : Change.Result.CONFLICT;
    }
    long generation = before.state.isPresent() ? before.generation : ++generations;
    var state = Optional.of(change.state()).filter(_ -> isPut);
    replace(change.ownership(), change.name(), new Stored(change.base() + 1, generation, state));
    kept.removeIf(
        it ->
            isOf(it, change.ownership(), change.name())
                && (!isPut || change.merged().contains(it.id())));
    return Change.Result.COMMITTED;
  }

  @Override
  public synchronized List<Imported.Result> insert(List<Imported> workers) {
    return workers.stream().map(this::insert).toList();
  }

  private Imported.Result insert(Imported worker) {
    ShardId shard = worker.shard(shardsPerType);
    Ownership ownership =
        shard.isDeclared() ? worker.newHeader(lastDeclared + 1) : Ownership.unopened(shard);
    var declared = Optional.ofNullable(headers.get(shard)).filter(_ -> shard.isDeclared());
    Row row = load(new Load(ownership, worker.name(), false));
    if (declared.isPresent() || row.state().isPresent()) {
      return worker.matches(declared, row) ? Imported.Result.SAME : Imported.Result.DIFFERENT;
    }
    worker.args().ifPresent(given -> declare(List.of(new Declaration(ownership, given))));
    if (worker.state().isPresent()) {
      var stored = new Stored(row.version() + Imported.VERSION_STEP, ++generations, worker.state());
      replace(ownership, worker.name(), stored);
    }
    worker.kept().forEach(this::keep);
    return Imported.Result.CREATED;
  }

  private void delete(Ownership ownership, ProcessName name) {
    replace(ownership, name, null);
    kept.removeIf(it -> isOf(it, ownership, name));
    if (ownership.shard().isDeclared()) {
      headers.remove(ownership.shard());
      args.remove(ownership.shard());
    }
  }

  private static boolean isOf(Kept state, Ownership ownership, ProcessName name) {
    return state.name().equals(name) && state.type().equals(ownership.type());
  }

  /** Null deletes the row. */
  private void replace(Ownership ownership, ProcessName name, @Nullable Stored row) {
    var table = rowsOf(ownership.type());
    Stored old = row == null ? table.remove(name.value()) : table.put(name.value(), row);
    ByteString before = old == null ? null : old.state.orElse(null);
    ByteString after = row == null ? null : row.state.orElse(null);
    count(ownership, (after == null ? 0 : 1) - (before == null ? 0 : 1));
    var key = new RowIndex.Key(ownership.type(), name.value(), !ownership.shard().isDeclared());
    var _ = index.update(key, before, after);
  }

  private void count(Ownership ownership, long change) {
    if (change != 0 && !ownership.shard().isDeclared()) {
      counts.merge(ownership.type(), change, Long::sum);
      counts.remove(ownership.type(), 0L);
    }
  }

  private NavigableMap<String, Stored> rowsOf(String type) {
    return rows.computeIfAbsent(type, _ -> new TreeMap<>(RowIndex.NAME_ORDER));
  }

  @Override
  public synchronized List<Listed> scan(String type, String after, int limit) {
    return rowsOf(type).tailMap(after, false).entrySet().stream()
        .filter(row -> row.getValue().state.isPresent())
        .limit(limit)
        .map(
            row ->
                new Listed(
                    new ProcessName(row.getKey()),
                    row.getValue().generation,
                    row.getValue().isDeleted()))
        .toList();
  }

  @Override
  public synchronized List<Due> due(Set<String> types, Due after, long untilMillis, int limit) {
    return index.due(types, after, untilMillis, limit);
  }

  @Override
  public synchronized List<ProcessName> labelled(String label, String after, int limit) {
    return index.labelled(label, after, limit).stream().map(ProcessName::new).toList();
  }

  @Override
  public synchronized boolean exists(String type, ProcessName name) {
    Stored row = rowsOf(type).get(name.value());
    return row != null && row.state.isPresent() && !row.isDeleted();
  }

  @Override
  public synchronized Map<String, Long> counts() {
    return Map.copyOf(counts);
  }

  @Override
  public synchronized void keep(Kept state) {
    if (findKept(state.name(), state.id()).isEmpty()) {
      kept.add(state);
    }
  }

  @Override
  public synchronized List<Kept.Summary> kept(int limit) {
    return kept.stream().limit(limit).map(Kept::summary).toList();
  }

  @Override
  public synchronized Optional<Kept> findKept(ProcessName name, String keptId) {
    return kept.stream().filter(it -> it.name().equals(name) && it.id().equals(keptId)).findAny();
  }

  @Override
  public synchronized boolean discard(ProcessName name, String keptId) {
    return findKept(name, keptId).map(kept::remove).orElse(false);
  }

  @Override
  public NodeTable nodes() {
    return this;
  }

  @Override
  public synchronized Roll beat(Presence own) {
    nodes.putLast(own.node(), own);
    return new Roll(List.copyOf(nodes.values()), side);
  }

  @Override
  public synchronized Side choose(Side next) {
    if (next.version() == side.version() + 1) {
      side = next;
    }
    return side;
  }

  @Override
  public synchronized void leave(NodeId node) {
    nodes.remove(node);
  }

  @Override
  public synchronized List<InetSocketAddress> seeds() {
    return nodes.reversed().values().stream().limit(16).map(Presence::gossip).distinct().toList();
  }
}
