package io.roster.sql.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code roster export} and {@code roster import} between real nodes. */
@Timeout(300)
@SuppressWarnings("NullAway.Init") // set before each test
@Tag("slow")
class ExportIT {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  record Append(String text, ReplyTo<Integer> length) {}

  record Notes(String first) implements Worker<String, Append> {
    @Override
    public String initialState() {
      return first;
    }

    @Override
    public Next<String> handle(Append message, String notes) {
      message.length().reply(notes.length() + message.text().length());
      return Next.proceed(notes + message.text());
    }
  }

  private static final WorkerType<String, Append, String> NOTES =
      WorkerType.perId("notes", Notes.class, _ -> new Notes(""));
  private static final WorkerType<String, Append, String> DIARY =
      WorkerType.of("diary", Notes.class, String.class, (_, first) -> new Notes(first));

  private static final WorkerType<String, Append, String> ONCE =
      WorkerType.perId("once", Notes.class, _ -> new Notes("")).withExactlyOnce();

  private record Outcome(int code, String out, String err) {
    JsonObject json() {
      assertThat(code).as(err).isZero();
      return JsonParser.parseString(out).getAsJsonObject();
    }

    int count(String key) {
      return json().get(key).getAsInt();
    }
  }

  @TempDir Path folder;
  private WorkerType<String, Append, String> notes = NOTES;
  private final List<RosterNode> nodes = new ArrayList<>();

  @AfterEach
  void stopNodes() {
    nodes.forEach(RosterNode::crash);
    nodes.clear();
  }

  private NodeOptions sqlite(String name) {
    return NodeOptions.loopback(name).withStore("jdbc:sqlite:" + folder.resolve(name + ".db"));
  }

  private RosterNode start(NodeOptions options) throws Exception {
    RosterNode node =
        RosterNode.start(options, notes, DIARY, ONCE, it -> it.message("append", Append.class));
    nodes.add(node);
    assertThat(node.awaitReady(PATIENCE)).isTrue();
    return node;
  }

  private static Outcome roster(RosterNode node, String... args) {
    var out = new StringWriter();
    var err = new StringWriter();
    var address = Stream.of("--admin", "127.0.0.1:" + node.adminAddress().getPort());
    var all = Stream.concat(Stream.of(args), address).toArray(String[]::new);
    int code = Main.run(new PrintWriter(out), new PrintWriter(err), all);
    return new Outcome(code, out.toString(), err.toString());
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  private static CallResult<Integer> append(RosterNode node, String id, String text) {
    return node.worker(id.equals("diary") ? DIARY : NOTES, id)
        .call(reply -> new Append(text, reply), PATIENCE);
  }

  private static int length(RosterNode node, String id) {
    return append(node, id, "").orElseThrow();
  }

  private static <T> List<T> inParallel(Stream<Callable<T>> tasks) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var results = new ArrayList<T>();
      for (var result : threads.invokeAll(tasks.toList())) {
        results.add(result.get());
      }
      return results;
    }
  }

  @Test
  void workers_move_between_stores_and_numbers_of_shards() throws Exception {
    RosterNode first = start(NodeOptions.loopback("first").withStore("memory"));
    List<String> ids = IntStream.range(0, 1_100).mapToObj(n -> "é" + n).toList();
    inParallel(ids.stream().map(id -> () -> append(first, id, id).orElseThrow()));
    var _ = append(first, "large", "x".repeat(5 << 20)).orElseThrow();
    var _ = first.fleet().start("diary", DIARY, "dear").orElseThrow();
    var _ = append(first, "diary", " diary").orElseThrow();

    RosterNode last = first;
    for (var options :
        List.of(
            sqlite("sql").withStoreShards(7), NodeOptions.loopback("last").withStore("memory"))) {
      String file = file(options.name() + ".roster");
      assertThat(roster(last, "export", "--json", file).count("workers")).isEqualTo(1_102);
      last = start(options);
      assertThat(roster(last, "import", "--json", file).count("created")).isEqualTo(1_102);
      assertThat(roster(last, "import", "--json", file).count("same")).isEqualTo(1_102);
    }

    RosterNode target = last;
    await().atMost(PATIENCE).until(() -> target.names().whereis("diary").isPresent());
    assertThat(length(target, "diary")).isEqualTo("dear diary".length());
    assertThat(length(target, "large")).isEqualTo(5 << 20);
    assertThat(inParallel(ids.stream().map(id -> () -> length(target, id))))
        .isEqualTo(ids.stream().map(String::length).toList());
    assertThatThrownBy(() -> start(sqlite("sql").withStoreShards(8)))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("expected 8 shards (roster.store-shards), got: 7");
  }

  @Test
  void a_state_of_almost_64_mib_is_stored_exported_and_imported() throws Exception {
    RosterNode from = start(NodeOptions.loopback("from").withStore("memory"));
    int length = append(from, "large", "x".repeat(63 << 20)).orElseThrow();
    assertThat(append(from, "large", "x".repeat(2 << 20)).toString()).contains("withStateBytesMax");
    assertThat(roster(from, "export", file("f")).code()).isZero();
    stopNodes();

    RosterNode to = start(sqlite("to"));
    assertThat(roster(to, "import", "--json", file("f")).count("created")).isEqualTo(1);
    assertThat(append(to, "large", "x").orElseThrow()).isEqualTo(length + 1);
  }

  @Test
  @Requires(Requirement.POSTGRES)
  void timers_labels_and_deleted_workers_move_between_all_stores() throws Exception {
    var rows = List.of(parked("a", 3, false), parked("b", 2, true), parked("c", 1, false));
    RosterNode last = start(NodeOptions.loopback("first").withStore("memory"));
    await().atMost(PATIENCE).ignoreExceptions().until(insertion(last, rows));

    try (var server = LocalPostgres.start()) {
      var postgres = NodeOptions.loopback("postgres").withStore(server.url());
      for (var options :
          List.of(sqlite("sql"), postgres, NodeOptions.loopback("last").withStore("memory"))) {
        String file = file(options.name() + ".roster");
        assertThat(roster(last, "export", "--json", file).count("ids")).isEqualTo(3);
        last = start(options);

        assertThat(roster(last, "import", "--json", file).count("created")).isEqualTo(3);

        WorkerStore store = storeOf(last);
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> assertIndexed(store, rows));
      }
      stopNodes();
    }
  }

  record Summary(
      int length, Map<String, String> text, double ratio, BigDecimal tiny, Optional<Instant> time) {
    static Summary of(String notes) {
      checkArgument(!notes.equals("bad"));
      return new Summary(
          notes.length(),
          Map.of(notes, notes + (char) 0xD800),
          Double.NaN,
          new BigDecimal("1e-99999"),
          Optional.of(Instant.EPOCH));
    }
  }

  @Test
  @Requires(Requirement.POSTGRES)
  void a_new_view_is_filled_and_moves_with_an_export() throws Exception {
    String url = sqlite("a").storeUrl().orElseThrow();
    RosterNode plain = start(sqlite("a"));
    inParallel(
        IntStream.range(0, 70).mapToObj(n -> () -> append(plain, "é &+" + n, "x").orElseThrow()));
    var _ = append(plain, "odd", "bad").orElseThrow();
    stopNodes();

    var started = ConcurrentHashMap.<String>newKeySet();
    notes =
        WorkerType.perId(
                "notes",
                Notes.class,
                worker -> {
                  started.add(worker.id());
                  return new Notes("");
                })
            .withView(Summary.class, Summary::of);
    RosterNode node = start(sqlite("a"));
    String text = "\0'\"\\u0000" + (char) 0x2028;
    var _ = append(node, "new", text).orElseThrow();
    assertThat(roster(node, "workers", "fill-view", "diary").err()).contains("no type with ids");
    Outcome filled = roster(node, "workers", "fill-view", "notes");

    assertThat(filled.out()).contains("filled: 71, without a view: 0, failed: 1");
    assertThat(filled.err()).contains("64 of 72 ids", "id \"odd\"");
    assertThat(filled.code()).isEqualTo(1);
    assertThat(started).containsExactly("new");
    String sum =
        "SELECT sum(CAST(state ->> 'length' AS int)) FROM roster_states WHERE state ->> 'time' LIKE '1970-%' AND changed_at > '2020-01-01'";
    assertThat(SqlStoreContract.number(url, sum)).isEqualTo(70 + text.length());
    assertThat(roster(node, "export", file("f")).code()).isZero();
    try (var server = LocalPostgres.start()) {
      RosterNode next = start(NodeOptions.loopback("b").withStore(server.url()));
      assertThat(roster(next, "import", file("f")).code()).isZero();
      var _ = append(next, "new", text).orElseThrow();
      assertThat(SqlStoreContract.number(server.url(), sum)).isEqualTo(70 + 2 * text.length());
      stopNodes();
    }
  }

  private static void assertIndexed(WorkerStore store, List<Imported> rows) throws StoreException {
    assertThat(store.insert(rows)).containsOnly(Imported.Result.SAME);
    assertThat(store.due(Set.of("parked"), Due.START, 9, 9))
        .containsExactly(new Due(1, "parked/c"), new Due(2, "parked/b"), new Due(3, "parked/a"));
    assertThat(store.labelled("open", "", 9))
        .containsExactly(rows.get(0).name(), rows.get(2).name());
    assertThat(store.exists("parked", rows.get(1).name())).isFalse();
  }

  @Test
  void pages_of_workers_leave_out_deleted_ones_and_are_full() throws Exception {
    var rows =
        IntStream.range(1_000, 2_000).mapToObj(n -> parked("" + n, 1, n % 400 != 0)).toList();
    RosterNode node = start(NodeOptions.loopback("a").withStore("memory"));

    await().atMost(PATIENCE).ignoreExceptions().until(insertion(node, rows));

    assertThat(node.fleet().workers("", 2))
        .map(it -> it.name().value())
        .containsExactly("parked/1200", "parked/1600");
    assertThat(node.fleet().workers("parked/1600", 2)).isEmpty();
  }

  /** No node has its type, so nothing acts on its due time or reads its mail. */
  private static Imported parked(String id, long dueMillis, boolean isDeleted) {
    var bytes = ByteString.copyFromUtf8(id);
    List<String> labels = isDeleted ? List.of() : List.of("open");
    var state = Optional.of(bytes).filter(_ -> !isDeleted);
    var row = Optional.of(new RowBytes(dueMillis, labels, 1, bytes, bytes, state).encode());
    return new Imported(
        "parked", new ProcessName("parked/" + id), Optional.empty(), row, List.of());
  }

  private static Callable<Boolean> insertion(RosterNode node, List<Imported> rows) {
    return () -> !storeOf(node).insert(rows).contains(Imported.Result.REFUSED);
  }

  private static WorkerStore storeOf(RosterNode node) {
    return ((NodeFleet) node.fleet()).admin().exports().store();
  }

  @Test
  void a_frozen_export_has_exactly_the_acknowledged_writes() throws Exception {
    RosterNode from = start(NodeOptions.loopback("from").withStore("memory"));
    RosterNode to = start(sqlite("to"));
    var writes = new AtomicInteger();
    var writers = Executors.newVirtualThreadPerTaskExecutor();
    var acknowledged =
        IntStream.range(0, 8)
            .mapToObj(id -> writers.submit(() -> appendUntilRefused(from, "" + id, writes)))
            .toList();
    await().atMost(PATIENCE).until(() -> writes.get() > 100);

    assertThat(roster(from, "export", "--freeze", file("f")).out()).contains("still frozen");

    assertThat(roster(to, "import", file("f")).code()).isZero();
    for (int id = 0; id < 8; id++) {
      assertThat(length(to, "" + id)).isEqualTo(acknowledged.get(id).get());
    }
    assertThat(roster(from, "doctor").out()).contains("'roster unfreeze' ends that");
    assertThat(roster(from, "members").out()).contains("frozen for an export");
    assertThat(roster(from, "workers", "stop", "notes/1").err()).contains("frozen");
    assertThat(roster(from, "unfreeze").out()).contains("takes writes again");
    assertThat(append(from, "new", "x").orElseThrow()).isEqualTo(1);
    writers.close();
  }

  private static int appendUntilRefused(RosterNode node, String id, AtomicInteger writes) {
    for (int count = 0; ; count++) {
      if (append(node, id, "x") instanceof CallResult.Failed<?>(CallFailure failure)) {
        assertThat(failure).isInstanceOf(CallFailure.NotSent.class);
        return count;
      }
      writes.incrementAndGet();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void only_replace_overwrites_a_state(boolean isInMemory) throws Exception {
    RosterNode node =
        start(isInMemory ? NodeOptions.loopback("a").withStore("memory") : sqlite("a"));
    var _ = node.fleet().start("diary", DIARY, "").orElseThrow();
    Stream.of("diary", "1", "2").forEach(id -> append(node, id, "x").orElseThrow());
    assertThat(roster(node, "export", file("f")).code()).isZero();
    Stream.of("diary", "1").forEach(id -> append(node, id, "x").orElseThrow());

    Outcome careful = roster(node, "import", file("f"));

    assertThat(careful.code()).isEqualTo(1);
    assertThat(careful.err()).contains("not imported: diary, notes/1;", "--replace");
    assertThat(length(node, "1")).isEqualTo(2);
    assertThat(roster(node, "import", "--replace", "--json", file("f")).count("replaced"))
        .isEqualTo(2);
    await().atMost(PATIENCE).until(() -> node.names().whereis("diary").isPresent());
    assertThat(Stream.of("diary", "1", "2").map(id -> length(node, id))).containsOnly(1);
  }

  @Test
  void replace_also_drops_the_remembered_calls_that_a_stop_would_leave() throws Exception {
    RosterNode node = start(sqlite("a"));
    var worker = node.worker(ONCE, "1");
    var _ = worker.<Integer>call(reply -> new Append("x", reply), PATIENCE).orElseThrow();
    assertThat(roster(node, "export", file("f")).code()).isZero();
    var _ = worker.<Integer>call(reply -> new Append("x", reply), PATIENCE).orElseThrow();

    Outcome replaced = roster(node, "import", "--replace", "--json", file("f"));

    assertThat(replaced.count("replaced")).isEqualTo(1);
    assertThat(worker.<Integer>call(reply -> new Append("", reply), PATIENCE).orElseThrow())
        .isEqualTo(1);
  }

  @Test
  void a_file_is_private_and_whole_or_it_is_refused() throws Exception {
    RosterNode node = start(sqlite("a"));
    var _ = append(node, "1", "x".repeat(5 << 20)).orElseThrow(); // a whole part
    Path file = folder.resolve("f");
    assertThat(roster(node, "export", file("f")).code()).isZero();
    assertThat(node.fleet().stop("notes/1")).isTrue();
    await().atMost(PATIENCE).until(() -> node.fleet().workers().isEmpty());

    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(roster(node, "export", file("f")).err()).contains("exists; --force");
    assertThat(roster(node, "export", "--freeze", file("none/f")).code()).isEqualTo(2);
    assertThat(roster(node, "import", "--check", file("f")).out()).contains("ids: 1,");
    cutLastByte(file);
    assertThat(roster(node, "import", file("f")).err()).contains("truncated", "nothing was");
    assertThat(roster(node, "import", file("a.db")).err()).contains("another kind of file");
    assertThat(node.fleet().workers()).isEmpty();
    assertThat(roster(node, "unfreeze").out()).contains("was not frozen");
  }

  private static void cutLastByte(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
  }
}
