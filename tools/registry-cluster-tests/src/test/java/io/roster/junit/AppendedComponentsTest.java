package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.server.CallResult;
import io.roster.core.server.Follow;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.export.Exporter;
import io.roster.node.fleet.internal.export.Importer;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.worker.Durability;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rollback to code that lacks components of a state destroys none of their values. */
class AppendedComponentsTest {

  /** Replies with the state that it has found. */
  record Visit(String order, ReplyTo<String> reply) {}

  record OldHome(String city) {}

  record OldUser(long visits, OldHome home, List<OldHome> former) {}

  record OldUsers() implements Worker<OldUser, Visit> {
    @Override
    public OldUser initialState() {
      return new OldUser(0, new OldHome(""), List.of());
    }

    @Override
    public Next<OldUser> handle(Visit visit, OldUser it) {
      if (visit.order().equals("throw")) {
        throw new IllegalStateException("as ordered");
      }
      visit.reply().reply(it.toString());
      return Next.proceed(
          visit.order().equals("read")
              ? it
              : new OldUser(it.visits() + 1, new OldHome("Riga"), it.former()));
    }
  }

  record NewHome(String city, String zip) {}

  record NewUser(long visits, NewHome home, List<NewHome> former, BigDecimal fees) {}

  record NewUsers() implements Worker<NewUser, Visit> {
    @Override
    public NewUser initialState() {
      return new NewUser(0, new NewHome("", ""), List.of(), BigDecimal.ZERO);
    }

    @Override
    public Next<NewUser> handle(Visit visit, NewUser it) {
      visit.reply().reply(it.toString());
      var home = new NewHome("Oslo", visit.order());
      List<NewHome> former = visit.order().equals("move") ? List.of(it.home()) : List.of();
      return Next.proceed(new NewUser(it.visits() + 1, home, former, BigDecimal.TEN));
    }
  }

  private static final WorkerType<OldUser, Visit, String> OLD =
      WorkerType.perId("user", OldUsers.class, _ -> new OldUsers());
  private static final WorkerType<NewUser, Visit, String> NEW =
      WorkerType.perId("user", NewUsers.class, _ -> new NewUsers());

  /** With a database, only a type that delays its writes can have two states. */
  private static final WorkerType<OldUser, Visit, String> DELAYED =
      OLD.withDurability(new Durability.Interval(Duration.ofSeconds(1)));

  private volatile WorkerType<?, Visit, String> code = NEW;
  private final RosterModule module = context -> context.worker(code);

  private static String kept(long visits) {
    return new NewUser(visits, new NewHome("Riga", "0150"), List.of(), BigDecimal.TEN).toString();
  }

  private void deploy(TestCluster cluster, WorkerType<?, Visit, String> next) {
    code = next;
    cluster.restartAll();
  }

  private CallResult<String> visit(TestCluster cluster, String order) {
    return cluster.worker(code, "ada").call(reply -> new Visit(order, reply), TIMEOUT);
  }

  @ParameterizedTest(name = "{0}, voters: {1}")
  @CsvSource({"memory, false", "database, true"})
  void old_code_keeps_appended_components_through_calls_and_moves(String store, boolean hasVoters) {
    List<NodeOptions> nodes =
        Stream.of("a", "b", "c")
            .map(NodeOptions::loopback)
            .map(it -> hasVoters ? it.withQuorum("a", "b", "c") : it)
            .toList();
    try (var cluster = TestCluster.start(nodes, TestStore.of(store), module)) {
      var _ = visit(cluster, "0150").orElseThrow();

      code = OLD;
      roll(cluster, nodes);
      var _ = visit(cluster, "write").orElseThrow();
      assertThat(visit(cluster, "throw")).isInstanceOf(CallResult.Failed.class);
      cluster.advance(Duration.ofMinutes(3));
      var _ = visit(cluster, "write").orElseThrow();
      code = NEW;
      roll(cluster, nodes);

      assertThat(visit(cluster, "").orElseThrow()).isEqualTo(kept(3));
    }
  }

  record Pair<T>(T a, T b) {}

  /** Swaps the two homes, or replaces the first with that of the message. */
  record Change(String order, Optional<OldHome> home, ReplyTo<String> reply) {}

  record OldPairs() implements Worker<Pair<OldHome>, Change> {
    @Override
    public Pair<OldHome> initialState() {
      return new Pair<>(new OldHome(""), new OldHome(""));
    }

    @Override
    public Next<Pair<OldHome>> handle(Change change, Pair<OldHome> it) {
      change.reply().reply(it.toString());
      if (change.order().equals("replace, and go on")) {
        return new Next.Proceed<>(
            new Pair<>(change.home().orElseThrow(), it.b()),
            new Follow.Continue(new Change("keep", Optional.empty(), change.reply())));
      }
      return Next.proceed(
          switch (change.order()) {
            case "keep" -> it;
            case "swap" -> new Pair<>(it.b(), it.a());
            case "shift" -> new Pair<>(new OldHome("Bern"), it.a());
            default -> new Pair<>(change.home().orElseThrow(), it.b());
          });
    }
  }

  record NewPairs() implements Worker<Pair<NewHome>, Change> {
    @Override
    public Pair<NewHome> initialState() {
      return new Pair<>(new NewHome("", ""), new NewHome("", ""));
    }

    @Override
    public Next<Pair<NewHome>> handle(Change change, Pair<NewHome> it) {
      change.reply().reply(it.toString());
      return Next.proceed(new Pair<>(new NewHome("Oslo", "0150"), new NewHome("Riga", "1050")));
    }
  }

  @ParameterizedTest(name = "{0}, with rollback: {1}")
  @CsvSource({"DEFAULT, true", "DEFAULT, false", "VOTERS, false"})
  void values_follow_their_records_also_after_a_message_has_failed(Mode mode, boolean rollsBack) {
    var plain = WorkerType.perId("pair", OldPairs.class, _ -> new OldPairs());
    var delayed = plain.withDurability(new Durability.Interval(Duration.ofSeconds(1)));
    var old = rollsBack ? plain : delayed.withoutRollback();
    var now = WorkerType.perId("pair", NewPairs.class, _ -> new NewPairs());
    var type = new AtomicReference<WorkerType<?, Change, String>>(now);
    RosterModule pairs = context -> context.worker(type.get());
    try (var cluster = mode.start(1, RosterCluster.DATABASE, pairs)) {
      var rome = Optional.of(new OldHome("Rome"));
      Function<String, CallResult<String>> call =
          order ->
              cluster.worker(type.get(), "ada").call(it -> new Change(order, rome, it), TIMEOUT);
      var _ = call.apply("fill").orElseThrow();
      type.set(old);
      cluster.restartAll();

      assertThat(failureOf(call.apply("shift"))).asString().contains("another record");
      var _ = call.apply("swap").orElseThrow();
      assertThat(failureOf(call.apply("replace"))).asString().contains("could lose it");
      assertThat(failureOf(call.apply("replace, and go on"))).asString().contains("could lose it");

      cluster.advance(Duration.ofSeconds(2));
      type.set(now);
      cluster.restartAll();
      assertThat(call.apply("read").orElseThrow())
          .isEqualTo(
              new Pair<>(new NewHome("Riga", "1050"), new NewHome("Oslo", "0150")).toString());
    }
  }

  private static void roll(TestCluster cluster, List<NodeOptions> nodes) {
    for (String name : List.of("a", "b", "c")) {
      cluster.leave(name);
      var _ = cluster.addNode(nodes.get(name.charAt(0) - 'a'));
    }
  }

  @Test
  void an_export_and_an_import_by_old_code_keep_them_and_a_read_changes_nothing() throws Exception {
    try (var source = TestCluster.start(1, RosterCluster.DATABASE, module)) {
      var _ = visit(source, "0150").orElseThrow();
      deploy(source, OLD);
      var stored = Rows.find(source, OLD.nameOf("ada"));
      var _ = visit(source, "read").orElseThrow();
      assertThat(Rows.find(source, OLD.nameOf("ada"))).isEqualTo(stored);
      var _ = visit(source, "write").orElseThrow();
      var file = new ByteArrayOutputStream();
      new Exporter(accessOf(source), false).writeTo(file, "test");

      try (var target = TestCluster.start(1, RosterCluster.DATABASE, module)) {
        var _ =
            new Importer(accessOf(target))
                .insert(new ByteArrayInputStream(file.toByteArray()), false);
        var _ = visit(target, "write").orElseThrow();
        deploy(target, NEW);

        assertThat(visit(target, "").orElseThrow()).isEqualTo(kept(3));
      }
    }
  }

  @Test
  void a_value_in_an_element_refuses_its_worker_until_a_migration_drops_it() throws Exception {
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, module)) {
      var _ = visit(cluster, "0150").orElseThrow();
      var _ = visit(cluster, "move").orElseThrow();
      deploy(cluster, OLD);
      var stored = Rows.find(cluster, OLD.nameOf("ada"));

      var failure = failureOf(visit(cluster, "write"));

      assertThat(failure.certainlyNotRun()).isTrue();
      assertThat(failure).asString().contains("Home has no component number 2");
      assertThat(Rows.find(cluster, OLD.nameOf("ada"))).isPresent().isEqualTo(stored);
      assertThat(cluster.worker(OLD, "bob").<String>call(it -> new Visit("", it))).isNotEmpty();

      deploy(cluster, OLD.withVersion(2).withMigration(1, OldUser.class, it -> it));
      var _ = visit(cluster, "write").orElseThrow();
      deploy(cluster, NEW.withVersion(2));
      var former = List.of(new NewHome("Oslo", ""));
      assertThat(visit(cluster, "").orElseThrow())
          .isEqualTo(new NewUser(3, new NewHome("Riga", ""), former, BigDecimal.ZERO).toString());
    }
  }

  @ParameterizedTest(name = "the other side has {0}")
  @CsvSource({"0150, 0", "9999, 1"})
  void old_code_merges_no_state_that_has_other_unknown_values(String zip, int unmerged)
      throws Exception {
    ByteString ours = rowWith("0150");
    ByteString theirs = rowWith(zip);
    code = DELAYED.withMerge((first, _) -> new OldUser(9, new OldHome("Riga"), first.former()));
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, module)) {
      insert(cluster, ours, theirs, 1);

      var _ = visit(cluster, "write").orElseThrow();
      cluster.advance(Duration.ofSeconds(2));

      assertThat(cluster.node().keptStates().list()).hasSize(unmerged);
      deploy(cluster, NEW);
      assertThat(visit(cluster, "").orElseThrow()).isEqualTo(kept(unmerged == 0 ? 10 : 2));
    }
  }

  @Test
  void a_state_that_continues_the_stored_one_brings_its_own_unknown_values() throws Exception {
    ByteString ours = rowWith("9999");
    ByteString theirs = rowWith("0150");
    code = DELAYED;
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, module)) {
      insert(cluster, ours, theirs, Hashing.murmur3_128().hashBytes(ours.toByteArray()).asLong());

      var _ = visit(cluster, "write").orElseThrow();
      cluster.advance(Duration.ofSeconds(2));

      deploy(cluster, NEW);
      assertThat(visit(cluster, "").orElseThrow()).isEqualTo(kept(2));
    }
  }

  /** Stores a row, and another that the other side of a split has left. */
  private static void insert(TestCluster cluster, ByteString ours, ByteString theirs, long baseHash)
      throws Exception {
    var name = OLD.nameOf("ada");
    var other = new Kept("user", name, "1", cluster.node().id().name(), 0, baseHash, theirs);
    var row = new Imported("user", name, Optional.empty(), Optional.of(ours), List.of(other));
    var _ = accessOf(cluster).store().insert(List.of(row));
  }

  private ByteString rowWith(String zip) throws Exception {
    try (var cluster = TestCluster.start(1, NEW)) {
      var _ = visit(cluster, zip).orElseThrow();
      return Rows.find(cluster, NEW.nameOf("ada")).orElseThrow().encode();
    }
  }

  private static ExportAccess accessOf(TestCluster cluster) {
    return ((NodeFleet) cluster.node().fleet()).admin().exports();
  }
}
