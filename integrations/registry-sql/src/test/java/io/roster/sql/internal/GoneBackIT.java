package io.roster.sql.internal;

import static io.roster.node.fleet.internal.store.Change.Result.COMMITTED;
import static io.roster.node.fleet.internal.store.Change.Result.FENCED;
import static io.roster.sql.internal.StoreContract.A;
import static io.roster.sql.internal.StoreContract.opening;
import static io.roster.sql.internal.StoreContract.put;
import static io.roster.sql.internal.StoreContract.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node notices that PostgreSQL has lost acknowledged writes, and only that. */
@Timeout(300)
@Requires(Requirement.POSTGRES)
class GoneBackIT extends PostgresFixture {

  @Test
  void the_loss_of_one_write_in_a_failover_is_noticed() throws Exception {
    LocalPostgres standby = startStandby();
    Database idle = connect(options);
    server.awaitReplayOn(standby);
    var _ = standby.stall();
    assertThat(write(store, 1, "lost")).isEqualTo(COMMITTED);

    failOverTo(standby);

    assertRefusesAndThenFences();
    eventually().untilAsserted(idle::verify);
    assertThat(idle.goneBack()).isEqualTo(store.goneBack());
  }

  @Test
  void a_write_with_an_unknown_result_may_be_missing_after_a_synchronous_failover()
      throws Exception {
    LocalPostgres standby = startStandby();
    server.replicateSynchronouslyTo(standby);
    assertThat(write(store, 1, "two")).isEqualTo(COMMITTED);
    var _ = standby.stall();
    var unknown = inBackground(() -> write(store, 2, "three"));
    server.await(
        "SELECT bool_or(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND backend_type = 'client backend'");
    assertThat(unknown.join().mayHaveApplied()).isTrue();

    failOverTo(standby);

    assertContinuesAt(2);
  }

  @Test
  void a_node_starts_while_the_standby_is_away_and_the_failover_is_no_loss() throws Exception {
    LocalPostgres standby = startStandby();
    server.replicateSynchronouslyTo(standby);
    store.verify();
    var _ = standby.stall();
    store = connect(options);

    failOverTo(standby);

    assertContinuesAt(1);
  }

  @Test
  void a_crash_of_the_server_is_no_loss() {
    server.restart();

    assertContinuesAt(1);
  }

  @Test
  void nothing_is_used_during_a_logical_restore_and_one_node_fences_after_it() throws Exception {
    server.run("pg_dump", "--format=custom", "--file=dump");
    Database younger = connect(options);
    younger.verify();
    assertThat(write(store, 1, "lost")).isEqualTo(COMMITTED);

    for (String step : List.of("--section=pre-data", "--section=data")) {
      server.run("pg_restore", "--dbname=postgres", "--clean", step, "dump");
      assertThatThrownBy(store::headers).hasMessageContaining("being restored");
      assertThatThrownBy(store::verify).isInstanceOf(StoreException.class);
    }
    server.run("pg_restore", "--dbname=postgres", "--section=post-data", "dump");

    assertRefusesAndThenFences();
    younger.verify();
    assertThat(younger.headers()).containsExactly(ownership);
  }

  /** Afterwards, the nodes know both servers. */
  private LocalPostgres startStandby() throws StoreException {
    LocalPostgres standby = server.startStandby();
    options = options.withStore(server.url("127.0.0.1", standby));
    store = connect(options);
    return standby;
  }

  private void failOverTo(LocalPostgres standby) {
    server.close();
    server = standby;
    standby.promote();
  }

  private void assertContinuesAt(long version) {
    eventually().untilAsserted(store::verify);
    assertThat(store.goneBack()).isEmpty();
    eventually().until(() -> write(store, version, "next") == COMMITTED);
  }

  private void assertRefusesAndThenFences() throws StoreException {
    var ofOtherWorker = List.of(put(ownership, "y", 0, "new"));
    eventually()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> store.commit(ofOtherWorker))
                    .hasMessageContaining("gone back"));
    assertThatThrownBy(() -> read(store)).hasMessageContaining("gone back");

    store.verify();

    assertThat(store.goneBack()).isPresent();
    assertThat(store.commit(ofOtherWorker)).containsExactly(FENCED);
    assertThat(store.counts()).isEqualTo(Map.of("cart", 1L));
    ownership = store.open(List.of(opening(store.headers().getFirst(), A))).getFirst();
    assertThat(read(store)).isEqualTo(row(1, "one"));
    assertThat(write(store, 1, "two")).isEqualTo(COMMITTED);
  }
}
