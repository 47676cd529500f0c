package io.roster.sql.internal.postgres;

import static io.roster.node.fleet.internal.store.Change.Result.COMMITTED;
import static io.roster.node.fleet.internal.store.Change.Result.CONFLICT;
import static io.roster.node.fleet.internal.store.Change.Result.FENCED;
import static io.roster.sql.internal.SqlStoreContract.failureOf;
import static io.roster.sql.internal.StoreContract.A;
import static io.roster.sql.internal.StoreContract.B;
import static io.roster.sql.internal.StoreContract.opening;
import static io.roster.sql.internal.StoreContract.put;
import static io.roster.sql.internal.StoreContract.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.sql.internal.PostgresFixture;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits that only replace states. One row and several rows have different statements. */
@Requires(Requirement.POSTGRES)
@Tag("slow")
@Tag("smoke")
@SuppressWarnings("NullAway.Init") // set before each test
class PostgresUpdatesIT extends PostgresFixture {

  private Ownership other;

  @BeforeEach
  void storeWorkerOfOtherType() throws StoreException {
    other = store.open(List.of(opening(Ownership.unopened(new ShardId("order", 1)), A))).getFirst();
    store.commit(List.of(put(other, "y", 0, "one")));
  }

  private List<Change.Result> update(int rows) throws StoreException {
    return store.commit(
        Stream.of(put(ownership, "x", 1, "two"), put(other, "y", 1, "two")).limit(rows).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void only_a_repeat_calls_the_function(int rows) throws StoreException {
    server.sql("ALTER FUNCTION roster_commit SET search_path = ''");
    closeLater(() -> server.sql("ALTER FUNCTION roster_commit RESET search_path"));

    assertThat(update(rows)).containsOnly(COMMITTED);
    assertThat(read(store)).isEqualTo(row(2, "two"));
    assertThat(failureOf(() -> update(rows))).hasMessageContaining("does not exist");
  }

  @Test
  void each_row_of_a_batch_has_its_own_result() throws StoreException {
    assertThat(store.commit(List.of(put(other, "missing", 1, ""), put(other, "y", 1, "two"))))
        .containsExactly(CONFLICT, COMMITTED);
    assertThat(update(2)).containsExactly(COMMITTED, COMMITTED);
    store.open(List.of(opening(ownership, B)));

    assertThat(store.commit(List.of(put(ownership, "x", 2, ""), put(other, "y", 2, ""))))
        .containsExactly(FENCED, COMMITTED);
    assertThat(read(store)).isEqualTo(row(2, "two"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void an_update_that_has_waited_for_an_opening_is_fenced(int rows) throws Exception {
    assertUpdateBehind("UPDATE roster_shards SET epoch = epoch + 1", rows, FENCED);

    assertThat(read(store)).isEqualTo(row(1, "one"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void an_update_that_has_waited_for_its_earlier_attempt_is_a_repeat(int rows) throws Exception {
    assertUpdateBehind(
        """
        SELECT FROM roster_shards FOR NO KEY UPDATE;
        UPDATE roster_workers SET version = 2, state = 'earlier' WHERE name = 'x';
        UPDATE roster_counts SET ids = ids + 1, stripe = stripe + 64
        """,
        rows,
        COMMITTED);

    assertThat(read(store)).isEqualTo(row(2, "earlier"));
  }

  private void assertUpdateBehind(String transaction, int rows, Change.Result result)
      throws Exception {
    Connection first = closeLater(DriverManager.getConnection(server.url()));
    first.setAutoCommit(false);
    closeLater(first.createStatement()).execute(transaction);
    var second = inBackground(() -> assertThat(update(rows)).containsOnly(result));
    server.await("SELECT count(*) > 0 FROM pg_locks WHERE NOT granted");
    first.commit();
    assertThat(second.get()).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void an_update_after_a_loss_changes_nothing(int rows) throws StoreException {
    server.sql("UPDATE roster_counts SET ids = ids - 1");

    assertThat(failureOf(() -> update(rows))).hasMessageContaining("gone back");
    store.verify();
    assertThat(read(store)).isEqualTo(row(1, "one"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_newer_schema_refuses_an_update(int rows) {
    server.sql("INSERT INTO roster_schema VALUES (99)");
    closeLater(() -> server.sql("DELETE FROM roster_schema WHERE version = 99"));

    assertThat(failureOf(() -> update(rows))).hasMessageContaining("a newer Roster");
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void a_plan_for_a_small_or_empty_table_looks_up_each_row(String isEmpty) {
    server.sql("DELETE FROM roster_workers WHERE " + isEmpty);
    server.sql("VACUUM ANALYZE roster_workers");
    var count = new AtomicInteger();
    String batch =
        Pattern.compile("[?]")
            .matcher(PostgresUpdates.BATCH)
            .replaceAll(_ -> "\\$" + count.incrementAndGet());

    String plan =
        server.sql(
            "SET enable_seqscan = off; SET plan_cache_mode = force_generic_plan; PREPARE p AS %s; EXPLAIN EXECUTE p (NULL%s)"
                .formatted(batch, ", NULL".repeat(count.get() - 1)));

    assertThat(plan).containsPattern("Index Cond: ..type_key = .* AND .name = ");
  }
}
