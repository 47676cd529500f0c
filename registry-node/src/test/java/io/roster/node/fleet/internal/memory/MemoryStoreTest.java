package io.roster.node.fleet.internal.memory;

import static io.roster.node.fleet.internal.memory.StoreUser.TYPE;
import static io.roster.node.fleet.internal.memory.StoreUser.id;
import static io.roster.node.fleet.internal.memory.StoreUser.nextMicros;
import static io.roster.node.fleet.internal.memory.StoreUser.shardOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.LocalPartitions;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Change.Kind;
import io.roster.node.fleet.internal.store.Change.Result;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import io.roster.proto.memory.wire.MemoryCommand;
import io.roster.proto.memory.wire.MemoryFact;
import io.roster.proto.memory.wire.MemoryOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryStoreTest {

  private static final ProcessName CART = id(1);
  private static final ProcessName JOB = new ProcessName("job");
  private static final Set<String> TYPES = Set.of(TYPE);

  private final LocalPartitions partitions = new LocalPartitions();
  private final StoreUser a = StoreUser.on("a", partitions);
  private final StoreUser b = StoreUser.on("b", partitions);

  @Test
  void only_the_latest_ownership_writes_or_confirms() {
    a.write(CART, "one");
    Change write = a.change(CART, Kind.PUT, "two");
    Change confirm = a.change(CART, Kind.CONFIRM, "");

    assertThat(b.read(CART)).containsExactly("one");

    assertThat(List.of(a.commit(write), a.commit(confirm))).containsOnly(Result.FENCED);
    assertThat(b.read(CART)).containsExactly("one");
  }

  @Test
  void a_node_from_the_other_side_of_a_split_is_fenced_even_if_it_has_the_owners_term() {
    Ownership own = a.change(CART, Kind.PUT, "").ownership();
    Ownership rival = own.openedBy(new NodeId(new NodeName("b"), 1), own.term());
    a.write(CART, "one");

    var write = new Change(rival, CART, Kind.PUT, 0, ByteString.copyFromUtf8("other"), List.of());

    assertThat(b.commit(write)).isEqualTo(Result.FENCED);
  }

  @Test
  void a_repeated_write_applies_once_and_a_late_one_revives_nothing() {
    Change first = a.change(CART, Kind.PUT, "one");
    assertThat(List.of(a.commit(first), a.commit(first.repeated()))).containsOnly(Result.COMMITTED);
    assertThat(a.load(CART).version()).isEqualTo(1);

    assertThat(a.commit(a.change(CART, Kind.ERASE, ""))).isEqualTo(Result.COMMITTED);

    assertThat(a.commit(first)).isEqualTo(Result.CONFLICT);
    assertThat(b.read(CART)).isEmpty();
  }

  @Test
  void pages_list_each_id_once_in_the_order_of_its_bytes() throws StoreException {
    var names = new ArrayList<>(IntStream.range(0, 3_000).mapToObj(StoreUser::id).toList());
    // Many of one partition in a row, so that its share of a page is not enough.
    IntStream.range(0, 20_000)
        .mapToObj(i -> new ProcessName(TYPE + "/z" + i))
        .filter(name -> Keys.partition(name) == 0)
        .forEach(names::add);
    names.addAll(List.of(new ProcessName(TYPE + "/\uFB00"), new ProcessName(TYPE + "/😀")));
    names.forEach(name -> a.write(name, "x"));
    a.declare(new ProcessName(TYPE + "/declared"), "");

    var listed = new ArrayList<ProcessName>();
    for (var page = a.store.scan(TYPE, "", 200);
        !page.isEmpty();
        page = a.store.scan(TYPE, listed.getLast().value(), 200)) {
      page.forEach(row -> listed.add(row.name()));
    }

    names.sort(
        Comparator.comparing(
            name -> ByteString.copyFromUtf8(name.value()),
            ByteString.unsignedLexicographicalComparator()));
    assertThat(listed).isEqualTo(names);
    assertThat(a.store.counts()).isEqualTo(Map.of(TYPE, (long) names.size()));
  }

  @Test
  void pages_of_due_and_labelled_ids_are_complete_although_one_partition_has_most()
      throws StoreException {
    var all = new ArrayList<Due>();
    IntStream.range(0, 20_000)
        .filter(i -> i < 50 || Keys.partition(id(i)) == 0)
        .forEach(i -> all.add(new Due(1 + i / 100, id(i).value())));
    all.forEach(it -> store(a, new ProcessName(it.name()), indexed(it.millis(), "open")));
    all.sort(Due.ORDER);
    var names = all.stream().map(Due::name).sorted().map(ProcessName::new).toList();
    int due = (int) all.stream().filter(it -> it.millis() <= 100).count();

    assertThat(a.store.due(TYPES, Due.START, 100, 1_000)).isEqualTo(all.subList(0, due + 1));
    assertThat(a.store.due(TYPES, all.get(9), 999, 200)).isEqualTo(all.subList(10, 210));
    assertThat(a.store.due(Set.of("other"), Due.START, 999, 200)).isEmpty();
    assertThat(a.store.labelled("open", "", 1_000)).isEqualTo(names);
    assertThat(a.store.labelled("open", names.get(9).value(), 200))
        .isEqualTo(names.subList(10, 210));
  }

  @Test
  void the_index_follows_the_rows_and_counts_as_heap() throws StoreException {
    a.declare(JOB, "");
    store(a, JOB, indexed(1, "old"));
    store(a, CART, indexed(1, "old"));

    store(a, CART, indexed(2, "new"));

    assertThat(a.store.due(Set.of(TYPE, "job", ""), Due.START, 9, 9))
        .containsExactly(new Due(2, CART.value()));
    assertThat(a.store.labelled("old", "", 9)).containsExactly(JOB);
    assertThat(a.store.labelled("new", "", 9)).containsExactly(CART);
    long indexed = partitions.bytes();
    a.write(CART, "x".repeat(indexed(2, "new").size()));
    assertThat(indexed - partitions.bytes()).isEqualTo(110 + 200 + 3 + 2 * CART.value().length());
    a.delete(JOB);
    a.delete(CART);
    assertThat(a.store.labelled("old", "", 9)).isEmpty();
    assertThat(partitions.bytes()).isZero();
  }

  @Test
  void a_split_and_a_join_carry_the_index() throws StoreException {
    store(a, CART, indexed(1, "old"));
    store(a, id(2), indexed(2, "old"));
    LocalPartitions away = partitions.split();
    StoreUser c = StoreUser.on("c", away);
    assertThat(c.store.labelled("old", "", 9)).containsExactly(CART, id(2));
    store(c, CART, indexed(3, "new"));
    c.delete(id(2));

    partitions.join(away, new NodeName("c"), nextMicros());

    assertThat(a.store.due(TYPES, Due.START, 9, 9)).containsExactly(new Due(3, CART.value()));
    assertThat(a.store.labelled("old", "", 9)).isEmpty();
    assertThat(a.store.labelled("new", "", 9)).containsExactly(CART);
  }

  @Test
  void a_lost_partition_does_not_hide_the_index_of_the_others() throws StoreException {
    store(a, CART, indexed(1, "open"));
    store(a, id(2), indexed(2, "open"));

    partitions.lose(it -> it == Keys.partition(CART));

    assertThat(a.store.due(TYPES, Due.START, 9, 9)).containsExactly(new Due(2, id(2).value()));
    assertThat(a.store.labelled("open", "", 9)).containsExactly(id(2));
  }

  /** Large enough that a write sends only the ranges that differ. */
  private static ByteString indexed(long dueMillis, String label) {
    var state = Optional.of(ByteString.copyFromUtf8("x".repeat(1_000)));
    return new RowBytes(dueMillis, List.of(label), 1, ByteString.EMPTY, ByteString.EMPTY, state)
        .encode();
  }

  private static void store(StoreUser user, ProcessName worker, ByteString row) {
    Change next = user.change(worker, Kind.PUT, "");
    var put =
        new Change(
            next.ownership(),
            worker,
            Kind.PUT,
            next.base(),
            row,
            List.of(),
            next.before(),
            false,
            Optional.empty());
    assertThat(user.commit(put)).isEqualTo(Result.COMMITTED);
  }

  @Test
  void a_lost_state_does_not_start_empty_until_it_is_deleted_or_the_loss_is_accepted()
      throws StoreException {
    a.write(CART, "one");
    a.write(id(2), "two");

    partitions.lose(_ -> true);

    assertThat(b.load(CART).isLost()).isTrue();
    assertThat(b.survey().lost()).isEqualTo(MemoryPartitions.COUNT);
    assertThat(StoreUser.on("new", partitions).load(CART).isLost()).isTrue();
    b.delete(CART);
    assertThat(b.load(CART).isLost()).isFalse();
    assertThat(b.load(id(2)).isLost()).isTrue();

    b.store.census.acceptLoss();
    assertThat(b.load(id(2)).isLost()).isFalse();
    assertThat(b.survey().lost()).isZero();
  }

  @Test
  void a_running_worker_restores_its_lost_row() {
    a.write(CART, "x".repeat(1_000));
    Change next = a.change(CART, Kind.PUT, "x".repeat(1_000) + "y");

    partitions.lose(_ -> true);

    assertThat(a.commit(next)).isEqualTo(Result.COMMITTED);
    assertThat(b.read(CART)).containsExactly("x".repeat(1_000) + "y");
  }

  @Test
  void a_declared_worker_outlasts_its_partition_and_is_not_new() throws StoreException {
    Ownership declared = a.declare(JOB, "args");
    a.survey();

    partitions.lose(_ -> true);

    assertThat(a.store.headers()).containsExactly(declared);
    assertThat(a.declare(JOB, "other")).isEqualTo(declared);
    a.survey();
    assertThat(b.load(JOB)).isEqualTo(Row.lost(ByteString.copyFromUtf8("args")));
    assertThat(b.load(b.declare(new ProcessName("next"), "").shard().key()).isLost()).isFalse();
  }

  @Test
  void a_lost_partition_knows_which_of_its_workers_have_ended_since() throws StoreException {
    a.declare(JOB, "");
    partitions.lose(_ -> true);

    a.delete(JOB);

    assertThat(a.store.headers()).isEmpty();
    assertThat(a.store.headers(List.of(ShardId.declared(JOB)))).isEmpty();
  }

  @Test
  void a_declaration_that_another_node_gives_back_does_not_end_the_ownership()
      throws StoreException {
    a.declare(JOB, "");
    a.write(JOB, "one");
    Change running = a.change(JOB, Kind.CONFIRM, "");
    b.survey();
    partitions.lose(_ -> true);

    b.survey();

    assertThat(a.store.headers()).containsExactly(running.ownership());
    b.ownerships.putAll(a.ownerships);
    assertThat(b.load(JOB).isLost()).as("it can be opened").isTrue();
  }

  @Test
  void an_erased_row_is_freed_when_no_late_write_can_arrive() {
    a.write(CART, "one");
    a.commit(a.change(CART, Kind.ERASE, ""));
    assertThat(a.survey().bytes()).isPositive();

    StoreUser.pass(Duration.ofMinutes(3));

    assertThat(a.survey().bytes()).isZero();
  }

  @Test
  void saved_declarations_return_unless_any_node_has_saved_their_end() throws StoreException {
    a.declare(JOB, "");
    a.declare(new ProcessName("other"), "");
    var outdated = b.survey().declared();
    a.delete(JOB);
    var current = a.survey().declared();

    for (var files : List.of(List.of(outdated, current), List.of(current, outdated))) {
      StoreUser next = StoreUser.on("a", new LocalPartitions());
      for (var file : files) {
        next.store.census.revive(file, Optional.empty());
      }
      assertThat(next.store.headers()).map(it -> it.shard().name()).containsExactly("other");
    }
  }

  @Test
  void the_latest_count_of_a_loss_shows_until_it_is_accepted() throws StoreException {
    long counted = nextMicros();
    a.store.census.reportLoss(60, counted);
    b.store.census.reportLoss(90, counted - 1);
    assertThat(b.survey().lostAtStop()).isEqualTo(60);

    a.store.census.acceptLoss();
    b.store.census.reportLoss(60, counted);

    assertThat(b.survey().lostAtStop()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1, 100", "3, 100", "4, 100", "7, 200"})
  void it_is_full_when_the_survivors_of_one_death_would_be(int nodes, int states) {
    int rowBytes = 200 + id(1_000).value().length() + 1;
    var user = new StoreUser("a", new StoreUser.Direct(partitions, 100L * rowBytes, nodes));
    user.survey();

    IntStream.range(1, states).forEach(i -> user.write(id(1_000 + i), "x"));
    assertThat(user.store.census.isFull()).isFalse();

    user.write(id(1_000), "x");
    user.write(id(2_000), "x");
    assertThat(user.store.census.isFull()).isTrue();
  }

  @Test
  void declared_workers_count_with_their_processes_because_they_cannot_be_passivated() {
    var user = new StoreUser("a", new StoreUser.Direct(partitions, 1_000_000, 2));
    user.survey();
    user.declare(JOB, "");

    user.write(JOB, "x".repeat(499_000));
    assertThat(user.survey().bytes()).isLessThan(500_000);
    assertThat(user.store.census.isFull()).isFalse();

    IntStream.range(0, 60).forEach(i -> user.declare(new ProcessName("job" + i), ""));
    assertThat(user.survey().bytes()).isLessThan(520_000);
    assertThat(user.store.census.isFull()).isTrue();
  }

  @Test
  void a_node_that_has_heard_of_running_shards_does_not_take_their_ids_for_new() {
    a.write(CART, "one");
    var successor =
        new StoreUser("successor", new StoreUser.Direct(new LocalPartitions(), Long.MAX_VALUE, 1));
    successor.ownerships.putAll(a.ownerships);

    assertThat(successor.survey().lost()).isEqualTo(MemoryPartitions.COUNT);
    assertThat(successor.load(CART).isLost()).isTrue();
  }

  @Test
  void a_state_that_was_lost_before_an_upgrade_shows_until_the_loss_is_accepted()
      throws StoreException {
    a.write(id(2), "two");
    var _ = a.store.insert(List.of(row(CART, Row.LOST_STATE.toStringUtf8())));
    assertThat(a.survey().lostPercent()).isEqualTo(50);

    a.store.census.acceptLoss();

    assertThat(a.survey().lostPercent()).isZero();
    assertThat(a.read(CART)).isEmpty();
    assertThat(a.read(id(2))).containsExactly("two");
  }

  @Test
  void a_backup_that_applies_the_facts_equals_its_primary() {
    var primary = new PartitionCopy(() -> 7);
    var backup = new PartitionCopy(() -> 8);
    var sent = new ArrayList<MemoryFact>();
    var user = new StoreUser("a", new Replicating(primary, sent));
    user.survey();
    user.write(CART, "x".repeat(10_000));
    user.declare(JOB, "args");
    user.write(JOB, "job");
    user.write(id(2), "two");
    user.delete(id(2));
    store(user, id(3), indexed(1, "old"));
    store(user, id(3), indexed(2, "new"));
    backup.apply(sent);
    sent.clear();

    user.write(CART, "x".repeat(10_000) + "y");
    backup.apply(sent);

    assertThat(sent.stream().mapToInt(MemoryFact::getSerializedSize).sum()).isLessThan(200);
    assertThat(backup.snapshot()).isEqualTo(primary.snapshot());
    assertThat(backup.bytes()).isEqualTo(primary.bytes());
    assertThat(backup.index.due(TYPES, Due.START, 9, 9)).containsExactly(new Due(2, id(3).value()));
  }

  @Test
  void a_command_that_is_invalid_fails_alone() {
    var invalid = MemoryCommand.newBuilder().setKind(MemoryCommand.Kind.PUT).build();
    var found = MemoryCommand.newBuilder().setKind(MemoryCommand.Kind.FOUND).setBorn(1).build();

    var executed = new PartitionCopy(() -> 7).execute(List.of(found, invalid), 1);

    assertThat(executed.outcomes())
        .map(MemoryOutcome::getResult)
        .containsExactly(MemoryOutcome.Result.DONE, MemoryOutcome.Result.UNKNOWN);
    assertThat(executed.facts()).hasSize(1);
  }

  /** One copy serves as every partition. */
  private record Replicating(PartitionCopy primary, List<MemoryFact> sent)
      implements MemoryPartitions {

    @Override
    public void submit(Request request, Consumer<MemoryOutcome> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<MemoryOutcome> call(List<Request> requests) {
      var executed = primary.execute(Lists.transform(requests, Request::command), nextMicros());
      sent.addAll(executed.facts());
      return executed.outcomes();
    }

    @Override
    public NodeTable.Side side() {
      return NodeTable.Side.NONE;
    }

    @Override
    public boolean isFounder() {
      return true;
    }

    @Override
    public long localBytes() {
      return 0;
    }

    @Override
    public long bytesMax() {
      return Long.MAX_VALUE;
    }
  }

  @Test
  void an_insert_never_overwrites() throws StoreException {
    a.write(CART, "one");
    Change running = a.change(id(2), Kind.PUT, "new");

    var results = a.store.insert(List.of(row(CART, "one"), row(CART, "other"), row(id(2), "two")));

    assertThat(results)
        .containsExactly(Imported.Result.SAME, Imported.Result.DIFFERENT, Imported.Result.CREATED);
    assertThat(a.commit(running)).isEqualTo(Result.CONFLICT);
    assertThat(a.own(shardOf(id(2)))).isEqualTo(running.ownership());
  }

  private static Imported row(ProcessName name, String state) {
    var bytes = Optional.of(ByteString.copyFromUtf8(state));
    return new Imported(TYPE, name, Optional.empty(), bytes, List.of());
  }
}
