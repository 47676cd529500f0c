package io.roster.sql.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable.Presence;
import io.roster.node.fleet.internal.store.NodeTable.Side;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore.Declaration;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import io.roster.node.fleet.internal.store.WorkerStore.Load;
import io.roster.node.fleet.internal.store.WorkerStore.Opening;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Sends the same random requests to an empty store and to the model, and compares all results. */
final class RandomRequests {

  private static final List<NodeId> NODES =
      List.of(StoreContract.A, StoreContract.B, new NodeId(new NodeName("a"), 11));
  private static final List<ShardId> SHARDS =
      List.of(
          new ShardId("t", 0),
          new ShardId("t", 1),
          new ShardId("u", 0),
          new ShardId("t", ShardId.DECLARED),
          new ShardId("d", ShardId.DECLARED));
  private static final List<String> TYPES = List.of("t", "u", "v", "d");
  private static final List<String> LABELS = List.of("a", "ab", "b");
  private static final int TIMES = 5;

  private final Database model = new InMemoryDatabase("model", 256);
  private final Database store;
  private final Random random;

  /** For each shard, all its headers so far. */
  private final Map<ShardId, List<Ownership>> history = new HashMap<>();

  private interface Request {
    Object send(Database to) throws StoreException;
  }

  private interface Write {
    void send(Database to) throws StoreException;
  }

  RandomRequests(int seed, Database store) {
    this.store = store;
    this.random = new Random(seed);
  }

  void compare(int steps) throws StoreException {
    for (int step = 1; step <= steps; step++) {
      switch (random.nextInt(20)) {
        case 0, 1 -> nodes(step);
        case 2 -> declare(step);
        case 3, 4, 5 -> open(step);
        case 6 -> releaseOrRemove();
        case 7, 8, 9 -> keep(step);
        case 10, 11, 12 -> read();
        case 13 -> insert();
        default -> commit();
      }
      model
          .headers()
          .forEach(it -> history.computeIfAbsent(it.shard(), _ -> new ArrayList<>()).add(it));
    }
    read();
  }

  private void nodes(int step) throws StoreException {
    var presence =
        new Presence(
            any(NODES), StoreContract.address("127.0.0.1", step), Set.copyOf(some(NODES)), step);
    same(it -> Set.copyOf(it.nodes().beat(presence).nodes()));
    same(it -> it.nodes().beat(presence).side());
    long version = model.nodes().beat(presence).side().version() + random.nextInt(3);
    var side = new Side(version, Set.copyOf(some(NODES)));
    same(it -> it.nodes().choose(side));
  }

  private void declare(int step) throws StoreException {
    var workers =
        some(SHARDS).stream()
            .filter(ShardId::isDeclared)
            .map(it -> new Declaration(new Ownership(it, "v", step, 0, Optional.empty()), bytes()))
            .toList();
    same(it -> Set.copyOf(it.declare(workers)));
  }

  private void open(int step) throws StoreException {
    var openings =
        some(SHARDS).stream()
            .map(this::ownership)
            .map(it -> new Opening(it.term(), it.openedBy(any(NODES), step)))
            .toList();
    same(it -> Set.copyOf(it.open(openings)));
  }

  private void releaseOrRemove() throws StoreException {
    var headers = List.of(ownership(any(SHARDS)));
    both(
        headers.getFirst().shard().isDeclared() && random.nextBoolean()
            ? it -> it.remove(headers)
            : it -> it.release(headers));
  }

  private void keep(int step) throws StoreException {
    ShardId shard = any(SHARDS);
    var kept =
        new Kept(
            ownership(shard).type(),
            any(workers(shard)),
            keptId(),
            any(NODES).name(),
            step,
            random.nextLong(),
            bytes());
    both(it -> it.keep(kept));
    String id = keptId();
    same(it -> it.findKept(kept.name(), id));
    if (random.nextInt(4) == 0) {
      same(it -> it.discard(kept.name(), id));
    }
  }

  private void commit() throws StoreException {
    var changes = new ArrayList<Change>();
    boolean isPlain = random.nextBoolean();
    for (ShardId shard : some(SHARDS)) {
      for (ProcessName name : some(workers(shard))) {
        Ownership ownership = ownership(shard);
        if (ownership.owner().isPresent()) {
          changes.add(change(ownership, name, isPlain));
        }
      }
    }
    same(it -> it.commit(changes));
  }

  private Change change(Ownership ownership, ProcessName name, boolean isPlain)
      throws StoreException {
    Row row = model.load(List.of(new Load(ownership, name, false))).getFirst();
    long version = row.version();
    long base = random.nextInt(6) > 0 ? version : Math.max(0, version + random.nextInt(-2, 2));
    Change.Kind kind = isPlain ? Change.Kind.PUT : any(List.of(Change.Kind.values()));
    if (kind != Change.Kind.PUT && !(kind == Change.Kind.ERASE && ownership.shard().isDeclared())) {
      return new Change(ownership, name, kind, base, ByteString.EMPTY, List.of());
    }
    List<String> merged = isPlain ? List.of() : some(List.of("k0", "k1"));
    var before = row.state().filter(_ -> random.nextBoolean());
    return new Change(
        ownership,
        name,
        Change.Kind.PUT,
        base,
        state(row),
        merged,
        before,
        false,
        Optional.empty());
  }

  /** Only ids, because each store gives a declared worker another generation. */
  private void insert() throws StoreException {
    ShardId shard = any(SHARDS.stream().filter(it -> !it.isDeclared()).toList());
    var ids =
        some(workers(shard)).stream()
            .map(
                it ->
                    new Imported(
                        shard.name(), it, Optional.empty(), Optional.of(indexed()), List.of()))
            .toList();
    same(it -> it.insert(ids));
  }

  /** Often the same bytes again, so that the index stays. */
  private ByteString state(Row before) {
    return switch (random.nextInt(3)) {
      case 0 -> bytes();
      case 1 -> indexed();
      default -> before.state().orElseGet(this::indexed);
    };
  }

  private ByteString indexed() {
    var state = Optional.of(bytes()).filter(_ -> random.nextInt(4) > 0);
    List<String> labels = random.nextInt(3) == 0 ? List.of() : some(LABELS);
    return new RowBytes(random.nextInt(TIMES), labels, 1, ByteString.EMPTY, ByteString.EMPTY, state)
        .encode();
  }

  private void read() throws StoreException {
    same(it -> Set.copyOf(it.headers()));
    var shards = some(SHARDS);
    same(it -> Set.copyOf(it.headers(shards)));
    same(Database::counts);
    same(it -> it.kept(5));
    var loads = new ArrayList<Load>();
    for (ShardId shard : SHARDS) {
      Ownership ownership = ownership(shard);
      workers(shard).forEach(name -> loads.add(new Load(ownership, name, random.nextBoolean())));
      ProcessName name = any(workers(shard));
      same(it -> it.exists(ownership.type(), name));
      same(
          it ->
              it.scan(ownership.type(), name.value(), 3).stream()
                  .map(row -> Map.entry(row.name(), row.isDeleted()))
                  .toList());
      var after = new Due(random.nextInt(TIMES), name.value());
      var types = Set.copyOf(some(TYPES));
      int until = random.nextInt(TIMES);
      same(it -> it.due(types, after, until, 3));
      String label = any(LABELS);
      same(it -> it.labelled(label, name.value(), 3));
    }
    same(it -> it.load(loads));
    same(it -> it.due(Set.copyOf(TYPES), Due.START, Long.MAX_VALUE, 99));
    for (String label : LABELS) {
      same(it -> it.labelled(label, "", 99));
    }
  }

  /** Usually the latest header, sometimes an old one. */
  private Ownership ownership(ShardId shard) {
    var known = history.getOrDefault(shard, List.of(Ownership.unopened(shard)));
    return random.nextInt(10) > 0 ? known.getLast() : any(known);
  }

  private static List<ProcessName> workers(ShardId shard) {
    return shard.isDeclared()
        ? List.of(shard.key())
        : IntStream.range(0, 3).mapToObj(i -> new ProcessName(shard.index() + "/" + i)).toList();
  }

  private String keptId() {
    return "k" + random.nextInt(3);
  }

  private ByteString bytes() {
    var bytes = new byte[any(List.of(0, 1, 8, 8, 8, 8, 8, 20_000))];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private <T> List<T> some(List<T> items) {
    var chosen = new ArrayList<>(items);
    chosen.removeIf(_ -> random.nextInt(3) == 0);
    Collections.shuffle(chosen, random);
    return chosen;
  }

  private void same(Request request) throws StoreException {
    assertThat(request.send(store)).isEqualTo(request.send(model));
  }

  private void both(Write write) throws StoreException {
    write.send(store);
    write.send(model);
  }
}
