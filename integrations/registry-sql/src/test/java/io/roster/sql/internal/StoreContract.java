package io.roster.sql.internal;

import static io.roster.node.fleet.internal.store.Change.Result.COMMITTED;
import static io.roster.node.fleet.internal.store.Change.Result.CONFLICT;
import static io.roster.node.fleet.internal.store.Change.Result.FENCED;
import static io.roster.node.fleet.internal.store.Change.Result.REFUSED;
import static io.roster.node.fleet.internal.store.Imported.Result.CREATED;
import static io.roster.node.fleet.internal.store.Imported.Result.DIFFERENT;
import static io.roster.node.fleet.internal.store.Imported.Result.SAME;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable.Presence;
import io.roster.node.fleet.internal.store.NodeTable.Roll;
import io.roster.node.fleet.internal.store.NodeTable.Side;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import io.roster.node.fleet.internal.store.WorkerStore.Listed;
import io.roster.node.fleet.internal.store.WorkerStore.Load;
import io.roster.node.fleet.internal.store.WorkerStore.Opening;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What every store does. Each test has a cluster of its own, in which nodes A and B may open
 * shards.
 */
@SuppressWarnings("NullAway.Init") // set before each test
public abstract class StoreContract {

  public static final NodeId A = new NodeId(new NodeName("a"), 1);
  public static final NodeId B = new NodeId(new NodeName("b"), NodeId.INCARNATION_MAX);
  static final ShardId SHARD = new ShardId("cart", 7);
  static final Set<String> CARTS = Set.of("cart");

  final String cluster = UUID.randomUUID().toString();
  private final List<Database> opened = Collections.synchronizedList(new ArrayList<>());
  Database store;
  Ownership ownership;

  /** Opens the store as one more node of a cluster does. */
  abstract Database connect(String clusterName) throws StoreException;

  Database closeLater(Database database) {
    opened.add(database);
    return database;
  }

  @BeforeEach
  void openShard() throws StoreException {
    store = closeLater(connect(cluster));
    store.nodes().choose(new Side(1, Set.of(A, B)));
    ownership = open(Ownership.unopened(SHARD), A);
  }

  @AfterEach
  void closeStores() {
    opened.forEach(Database::close);
  }

  @Test
  void nodes_of_a_cluster_share_its_id_and_states() throws StoreException {
    commit(put(ownership, "x", 0, "one"));

    Database other = closeLater(connect(cluster));

    assertThat(other.id()).isEqualTo(store.id());
    assertThat(other.shardsPerType()).isEqualTo(256);
    assertThat(other.load(List.of(new Load(ownership, name("x"), false))))
        .containsExactly(row(1, "one"));
  }

  @Test
  void clusters_do_not_see_each_other() throws StoreException {
    commit(put(ownership, "x", 0, indexed(5, "open")));
    store.keep(kept("x", "k"));
    store.nodes().beat(presence(A, 1));

    Database other = closeLater(connect(cluster + "2"));

    assertThat(other.id()).isNotEqualTo(store.id());
    assertThat(other.headers()).isEmpty();
    assertThat(other.counts()).isEmpty();
    assertThat(other.scan("cart", "", 9)).isEmpty();
    assertThat(other.due(CARTS, Due.START, 9, 9)).isEmpty();
    assertThat(other.labelled("open", "", 9)).isEmpty();
    assertThat(other.kept(9)).isEmpty();
    assertThat(other.commit(List.of(put(ownership, "x", 1, "two")))).containsExactly(FENCED);
    assertThat(other.nodes().beat(presence(B, 1)))
        .isEqualTo(new Roll(List.of(presence(B, 1)), Side.NONE));
  }

  @Test
  void an_opening_fences_the_previous_owner() throws StoreException {
    commit(put(ownership, "x", 0, "one"));

    Ownership next = open(ownership, B);

    assertThat(commit(put(ownership, "x", 1, "stale"), put(ownership, "y", 0, "stale")))
        .containsOnly(FENCED);
    assertThat(commit(change(ownership, "x", Change.Kind.CONFIRM, 1))).containsExactly(FENCED);
    assertThat(commit(change(next, "x", Change.Kind.CONFIRM, 1))).containsExactly(COMMITTED);
    assertThat(open(ownership, A)).isEqualTo(next);
    assertThat(load("x")).isEqualTo(row(1, "one"));
  }

  @Test
  void a_repeated_commit_changes_nothing() throws StoreException {
    commit(put(ownership, "x", 0, "one"));

    assertThat(commit(put(ownership, "x", 0, "again"), put(ownership, "y", 0, "")))
        .containsOnly(COMMITTED);
    assertThat(commit(put(ownership, "x", 5, "restored"))).containsExactly(CONFLICT);
    assertThat(List.of(load("x"), load("y"))).containsExactly(row(1, "one"), row(1, ""));
    assertThat(store.counts()).isEqualTo(Map.of("cart", 2L));
  }

  @Test
  void an_erased_row_stops_a_late_first_write() throws StoreException {
    commit(change(ownership, "x", Change.Kind.ERASE, 0));

    commit(put(ownership, "x", 0, "late"));

    assertThat(load("x").state()).isEmpty();
    assertThat(store.counts()).isEmpty();
  }

  @Test
  void a_row_that_is_created_again_has_a_higher_generation() throws StoreException {
    commit(put(ownership, "x", 0, "one"));
    Listed first = store.scan("cart", "", 1).getFirst();
    commit(put(ownership, "x", 1, "two"));
    assertThat(store.scan("cart", "", 1)).containsExactly(first);

    commit(change(ownership, "x", Change.Kind.ERASE, 2));
    commit(put(ownership, "x", 3, "three"));

    assertThat(store.scan("cart", "", 1).getFirst().generation()).isGreaterThan(first.generation());
  }

  @Test
  void names_are_only_text_and_are_listed_in_the_order_of_their_bytes() throws StoreException {
    var names =
        List.of(
            " ",
            "\"{a,b}\"",
            "$1 ?",
            "%_",
            "'); DROP TABLE roster_workers; --",
            "007",
            "7",
            "NULL",
            "Z",
            "\\",
            "a",
            "é",
            "～",
            "😀");

    store.commit(names.reversed().stream().map(it -> put(ownership, it, 0, it)).toList());

    assertThat(store.scan("cart", "", 99)).map(it -> it.name().value()).isEqualTo(names);
    assertThat(store.scan("cart", "a\0b", 2))
        .map(it -> it.name().value())
        .containsExactly("é", "～");
    assertThat(store.scan("no\0type", "", 2)).isEmpty();
    assertThat(store.discard(name("a"), "\0")).isFalse();
    for (String it : names) {
      assertThat(load(it)).isEqualTo(row(1, it));
    }
  }

  @Test
  void due_ids_are_listed_by_time_and_name_up_to_the_first_later_one() throws StoreException {
    Ownership orders = open(Ownership.unopened(new ShardId("order", 0)), A);
    commit(
        put(ownership, "😀", 0, indexed(20)),
        put(orders, "～", 0, indexed(20)),
        put(ownership, "z", 0, indexed(10)),
        put(ownership, "never", 0, indexed(0)),
        put(orders, "later", 0, indexed(30)),
        put(ownership, "last", 0, indexed(40)));
    var types = Set.of("cart", "order");
    var all = List.of(new Due(10, "z"), new Due(20, "～"), new Due(20, "😀"), new Due(30, "later"));

    assertThat(store.due(types, Due.START, 20, 9)).isEqualTo(all);
    assertThat(store.due(types, Due.START, 20, 2)).isEqualTo(all.subList(0, 2));
    assertThat(store.due(types, all.get(1), 20, 9)).isEqualTo(all.subList(2, 4));
    assertThat(store.due(types, all.getLast(), 20, 9)).containsExactly(new Due(40, "last"));
    assertThat(store.due(CARTS, Due.START, 99, 9))
        .map(Due::name)
        .containsExactly("z", "😀", "last");
    assertThat(store.due(Set.of(), Due.START, 99, 9)).isEmpty();
  }

  @Test
  void the_index_follows_the_state_until_the_row_is_deleted_or_erased() throws StoreException {
    commit(
        put(ownership, "x", 0, indexed(1, "old", "both")),
        put(ownership, "y", 0, indexed(2, "both")));

    commit(put(ownership, "x", 1, indexed(3, "both", "new")));

    assertThat(due()).containsExactly(new Due(2, "y"), new Due(3, "x"));
    assertThat(labelled("old")).isEmpty();
    assertThat(labelled("new")).containsExactly("x");
    assertThat(labelled("both")).containsExactly("x", "y");

    commit(
        change(ownership, "x", Change.Kind.DELETE, 2),
        change(ownership, "y", Change.Kind.ERASE, 1));

    assertThat(due()).isEmpty();
    assertThat(labelled("both")).isEmpty();
  }

  @Test
  void a_change_that_does_not_apply_leaves_the_index() throws StoreException {
    commit(put(ownership, "x", 0, indexed(1, "old")));
    Ownership next = open(ownership, B);

    assertThat(commit(put(ownership, "x", 1, indexed(2, "new")))).containsExactly(FENCED);
    assertThat(commit(put(next, "x", 0, indexed(2, "new")))).containsExactly(COMMITTED);
    assertThat(commit(put(next, "x", 5, indexed(2, "new")))).containsExactly(CONFLICT);
    assertThat(commit(change(next, "x", Change.Kind.DELETE, 5))).containsExactly(CONFLICT);
    assertThat(store.insert(List.of(id("x", indexed(2, "new"))))).containsExactly(DIFFERENT);

    assertThat(due()).containsExactly(new Due(1, "x"));
    assertThat(labelled("old")).containsExactly("x");
    assertThat(labelled("new")).isEmpty();
  }

  @Test
  void a_declared_worker_has_labels_until_it_is_removed_and_is_never_due() throws StoreException {
    var state = Optional.of(indexed(1, "open"));
    var worker = new Imported("cart", name("d"), Optional.of(ByteString.EMPTY), state, List.of());

    store.insert(List.of(worker, id("x", indexed(2, "open"))));

    assertThat(due()).containsExactly(new Due(2, "x"));
    assertThat(labelled("open")).containsExactly("d", "x");
    assertThat(store.labelled("open", "", 1)).containsExactly(name("d"));
    assertThat(store.labelled("open", "d", 1)).containsExactly(name("x"));

    store.remove(store.headers(List.of(ShardId.declared(name("d")))));

    assertThat(labelled("open")).containsExactly("x");
  }

  @Test
  void labels_are_only_text() throws StoreException {
    String[] labels = {
      "", " ", "\"", "\\", "a\",\"b", "{a,b}", "NULL", "%", "007", "é".repeat(500)
    };

    commit(put(ownership, "x", 0, indexed(0, labels)), put(ownership, "y", 0, indexed(0, labels)));
    store.insert(List.of(id("z", indexed(0, labels))));
    commit(put(ownership, "y", 1, indexed(0)));

    for (String label : labels) {
      assertThat(labelled(label)).as(label).containsExactly("x", "z");
    }
    for (String label : List.of("a", "b", "null", "7", "\0")) {
      assertThat(labelled(label)).as(label).isEmpty();
    }
  }

  @Test
  void a_deleted_worker_keeps_its_row_but_does_not_exist() throws StoreException {
    var mail = ByteString.copyFromUtf8("m".repeat(10_000));
    var deleted = new RowBytes(5, List.of(), 1, ByteString.EMPTY, mail, Optional.empty()).encode();
    commit(put(ownership, "x", 0, indexed(5)), put(ownership, "z", 0, ""));

    commit(put(ownership, "x", 1, deleted));
    store.insert(List.of(id("y", deleted)));

    assertThat(store.exists("cart", name("x"))).isFalse();
    assertThat(store.exists("cart", name("y"))).isFalse();
    assertThat(store.exists("cart", name("z"))).isTrue();
    assertThat(store.scan("cart", "", 9)).map(Listed::isDeleted).containsExactly(true, true, false);
    assertThat(load("x")).isEqualTo(new Row(2, Optional.of(deleted), ByteString.EMPTY, List.of()));
    assertThat(due()).map(Due::name).containsExactly("x", "y");
    assertThat(store.counts()).isEqualTo(Map.of("cart", 3L));

    commit(put(ownership, "x", 2, indexed(5)));

    assertThat(store.exists("cart", name("x"))).isTrue();
  }

  @Test
  void a_row_with_a_truncated_header_is_stored_without_an_index() throws StoreException {
    ByteString whole = indexed(5, "l".repeat(130));
    var changes =
        IntStream.rangeClosed(0, whole.size())
            .mapToObj(size -> put(ownership, "x" + size, 0, whole.substring(0, size)))
            .toList();

    assertThat(store.commit(changes)).containsOnly(COMMITTED);

    assertThat(due()).containsExactly(new Due(5, "x" + whole.size()));
    assertThat(labelled("l".repeat(130))).containsExactly("x" + whole.size());
  }

  private List<Due> due() throws StoreException {
    return store.due(CARTS, Due.START, Long.MAX_VALUE, 99);
  }

  private List<String> labelled(String label) throws StoreException {
    return store.labelled(label, "", 99).stream().map(ProcessName::value).toList();
  }

  static ByteString indexed(long dueMillis, String... labels) {
    var none = ByteString.EMPTY;
    return new RowBytes(dueMillis, List.of(labels), 1, none, none, Optional.of(none)).encode();
  }

  @Test
  void a_batch_can_be_full_and_have_large_states() throws StoreException {
    var changes = new ArrayList<Change>();
    for (int i = 0; i < Database.BATCH_MAX; i++) {
      changes.add(put(ownership, "x" + i, 0, "s".repeat(i % 400 == 1 ? 17 << 20 : i * 20)));
    }

    assertThat(store.commit(changes)).hasSameSizeAs(changes).containsOnly(COMMITTED);

    var rows =
        store.load(changes.stream().map(it -> new Load(ownership, it.name(), true)).toList());
    assertThat(rows.stream().map(it -> it.state().orElseThrow().hashCode()))
        .isEqualTo(changes.stream().map(it -> it.state().hashCode()).toList());
  }

  @Test
  void seeds_are_the_addresses_of_the_latest_rows() throws StoreException {
    for (int i = 1; i <= 20; i++) {
      store.nodes().beat(new Presence(new NodeId(A.name(), i), address("::1", i / 2), Set.of(), 1));
    }
    store.nodes().leave(new NodeId(A.name(), 20));

    assertThat(store.nodes().seeds())
        .map(InetSocketAddress::getPort)
        .containsExactly(9, 8, 7, 6, 5, 4, 3, 2);
    assertThat(store.nodes().seeds()).startsWith(address("::1", 9));
  }

  @Test
  void nodes_that_compete_for_shards_lose_no_acknowledged_write() throws Exception {
    var shards = IntStream.range(0, 8).mapToObj(i -> new ShardId("race", i)).toList();
    var acknowledged = new AtomicInteger();
    var nodes = new ArrayList<Callable<Boolean>>();
    for (NodeId node : List.of(A, B)) {
      Database own = closeLater(connect(cluster));
      var order = node.equals(A) ? shards : shards.reversed();
      nodes.add(() -> takeOverAndWrite(own, node, order, acknowledged));
    }

    try (var threads = Executors.newCachedThreadPool()) {
      for (var result : threads.invokeAll(nodes)) {
        result.get();
      }
    }

    var rows =
        store.load(
            store.headers(shards).stream()
                .map(it -> new Load(it, it.shard().key(), false))
                .toList());
    assertThat(rows.stream().mapToLong(Row::version).sum()).isEqualTo(acknowledged.get());
    assertThat(store.counts()).isEqualTo(Map.of("race", 8L));
  }

  private static boolean takeOverAndWrite(
      Database store, NodeId node, List<ShardId> shards, AtomicInteger acknowledged)
      throws StoreException {
    for (int round = 0; round < 50; round++) {
      var known = new HashMap<ShardId, Ownership>();
      store.headers(shards).forEach(ownership -> known.put(ownership.shard(), ownership));
      var openings =
          shards.stream()
              .map(it -> opening(known.getOrDefault(it, Ownership.unopened(it)), node))
              .toList();
      var ownerships = store.open(openings).stream().filter(it -> it.isOwnedBy(node)).toList();
      var rows =
          store.load(ownerships.stream().map(it -> new Load(it, it.shard().key(), false)).toList());
      var changes =
          IntStream.range(0, ownerships.size())
              .mapToObj(
                  i ->
                      put(
                          ownerships.get(i),
                          ownerships.get(i).shard().toString(),
                          rows.get(i).version(),
                          ""))
              .toList();
      var results = store.commit(changes);
      assertThat(results).doesNotContain(CONFLICT, REFUSED);
      acknowledged.addAndGet(Collections.frequency(results, COMMITTED));
    }
    return true;
  }

  @Test
  void an_insert_creates_ids_with_their_kept_states_and_never_overwrites() throws StoreException {
    commit(put(ownership, "x", 0, "one"), put(ownership, "y", 0, "one"));
    var kept = List.of(kept("z", "older"), kept("z", "newer"));
    var all = List.of(id("x", "one"), id("y", "two"), id("z", "", kept), id("w", "four"));

    assertThat(store.insert(all)).containsExactly(SAME, DIFFERENT, CREATED, CREATED);

    assertThat(store.insert(all)).containsExactly(SAME, DIFFERENT, SAME, SAME);
    assertThat(load("y")).isEqualTo(row(1, "one"));
    assertThat(load("z").state()).contains(ByteString.EMPTY);
    assertThat(load("z").kept()).isEqualTo(kept);
    assertThat(store.counts()).isEqualTo(Map.of("cart", 4L));
  }

  @Test
  void a_new_worker_does_not_take_an_insert_for_its_own_write() throws StoreException {
    commit(change(ownership, "erased", Change.Kind.ERASE, 0));

    assertThat(store.insert(List.of(id("x", "one"), id("erased", "one")))).containsOnly(CREATED);

    assertThat(commit(put(ownership, "x", 0, "new"), put(ownership, "erased", 1, "new")))
        .containsOnly(CONFLICT);
    assertThat(commit(put(ownership, "x", load("x").version(), "two"))).containsOnly(COMMITTED);
    assertThat(store.counts()).isEqualTo(Map.of("cart", 2L));
  }

  @Test
  void an_insert_declares_workers_with_their_arguments_and_states() throws StoreException {
    var started = declared("d", "args", Optional.of("one"));
    var unstarted = declared("e", "", Optional.empty());

    assertThat(store.insert(List.of(started, unstarted))).containsExactly(CREATED, CREATED);

    assertThat(store.insert(List.of(started, unstarted))).containsExactly(SAME, SAME);
    var others =
        List.of(declared("d", "other", Optional.of("one")), declared("e", "", Optional.of("one")));
    assertThat(store.insert(others)).containsExactly(DIFFERENT, DIFFERENT);
    Ownership ownership = open(store.headers(List.of(ShardId.declared(name("d")))).getFirst(), A);
    Row row = store.load(List.of(new Load(ownership, name("d"), false))).getFirst();
    assertThat(ownership.owner()).contains(A);
    assertThat(row.args().toStringUtf8()).isEqualTo("args");
    assertThat(row.state()).isEqualTo(started.state());
    assertThat(store.exists("job", name("e"))).isFalse();
    assertThat(store.counts()).isEmpty();
  }

  private static Imported id(String name, String state) {
    return id(name, state, List.of());
  }

  private static Imported id(String name, ByteString state) {
    return new Imported("cart", name(name), Optional.empty(), Optional.of(state), List.of());
  }

  private static Imported id(String name, String state, List<Kept> kept) {
    var bytes = Optional.of(ByteString.copyFromUtf8(state));
    return new Imported("cart", name(name), Optional.empty(), bytes, kept);
  }

  private static Imported declared(String name, String args, Optional<String> state) {
    var bytes = Optional.of(ByteString.copyFromUtf8(args));
    return new Imported("job", name(name), bytes, state.map(ByteString::copyFromUtf8), List.of());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void random_requests_have_the_results_of_the_model(int seed) throws StoreException {
    new RandomRequests(seed, closeLater(connect(cluster + "2"))).compare(600);
  }

  Ownership open(Ownership over, NodeId node) throws StoreException {
    return store.open(List.of(opening(over, node))).getFirst();
  }

  List<Change.Result> commit(Change... changes) throws StoreException {
    return store.commit(List.of(changes));
  }

  Row load(String name) throws StoreException {
    return store.load(List.of(new Load(ownership, name(name), true))).getFirst();
  }

  public static Opening opening(Ownership over, NodeId node) {
    return new Opening(over.term(), over.openedBy(node, over.term() + 1));
  }

  public static Change put(Ownership ownership, String name, long base, String state) {
    return put(ownership, name, base, ByteString.copyFromUtf8(state));
  }

  public static Change put(Ownership ownership, String name, long base, ByteString state) {
    return new Change(ownership, name(name), Change.Kind.PUT, base, state, List.of());
  }

  static Change change(Ownership ownership, String name, Change.Kind kind, long base) {
    return new Change(ownership, name(name), kind, base, ByteString.EMPTY, List.of());
  }

  public static Row row(long version, String state) {
    return new Row(
        version, Optional.of(ByteString.copyFromUtf8(state)), ByteString.EMPTY, List.of());
  }

  static Kept kept(String name, String id) {
    return new Kept("cart", name(name), id, A.name(), 5, -6, ByteString.EMPTY);
  }

  static Presence presence(NodeId node, long beats) {
    return new Presence(node, address("127.0.0.1", 7001), Set.of(A, B), beats);
  }

  static InetSocketAddress address(String host, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(host), port);
  }

  static ProcessName name(String name) {
    return new ProcessName(name);
  }
}
