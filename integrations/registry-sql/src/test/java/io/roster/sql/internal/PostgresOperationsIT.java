package io.roster.sql.internal;

import static io.roster.node.fleet.internal.store.Change.Result.COMMITTED;
import static io.roster.node.fleet.internal.store.Change.Result.REFUSED;
import static io.roster.sql.internal.SqlStoreContract.execute;
import static io.roster.sql.internal.SqlStoreContract.failureOf;
import static io.roster.sql.internal.SqlStoreContract.printedSql;
import static io.roster.sql.internal.StoreContract.A;
import static io.roster.sql.internal.StoreContract.B;
import static io.roster.sql.internal.StoreContract.opening;
import static io.roster.sql.internal.StoreContract.row;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.NodeTable.Presence;
import io.roster.node.fleet.internal.store.NodeTable.Side;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.sql.internal.backend.Columns;
import io.roster.testkit.postgres.LocalPgBouncer;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Requires(Requirement.POSTGRES)
@Tag("slow")
class PostgresOperationsIT extends PostgresFixture {

  private static final String HOLDING =
      " FROM pg_stat_activity WHERE backend_xid IS NOT NULL AND wait_event = 'ClientRead'";

  @Test
  @Requires(Requirement.PGBOUNCER)
  void another_client_of_pgbouncer_keeps_its_settings(@TempDir Path folder) throws Exception {
    String url = closeLater(LocalPgBouncer.start(server, folder)).url();
    Connection client =
        closeLater(eventually().until(() -> DriverManager.getConnection(url), _ -> true));
    client.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    String before = settings(client);
    onUpdate("ASSERT current_setting('transaction_isolation') = 'read committed'");

    var writer =
        inBackground(
            () -> {
              Database node = connect(options.withStore(url));
              for (int base = 1; base < 20; base++) {
                assertThat(write(node, base, "next")).isEqualTo(COMMITTED);
              }
            });

    while (!writer.isDone()) {
      assertThat(settings(client)).isEqualTo(before);
    }
    assertThat(writer.get()).isNull();
    assertThat(settings(client)).isEqualTo(before).contains("serializable");
  }

  private static String settings(Connection client) throws SQLException {
    try (Statement statement = client.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT array_agg(setting) FROM pg_settings WHERE source = 'session' AND name <> 'application_name'")) {
      row.next();
      return row.getString(1);
    }
  }

  @Test
  void a_commit_and_a_load_take_one_round_trip_each() throws Exception {
    var proxy = closeLater(new PostgresProxy(server));
    Connection only = closeLater(DriverManager.getConnection(proxy.url()));
    only.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    Database node =
        connect(
            options.withStore(PostgresStoreIT.lending(new LinkedBlockingQueue<>(List.of(only)))));
    // The driver looks up each type once.
    write(node, 1, "next");
    read(node);
    proxy.roundTrips.set(0);

    for (int base = 2; base < 12; base++) {
      write(node, base, "next");
      read(node);
    }

    assertThat(proxy.roundTrips).hasValue(20);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_node_works_with_the_connections_that_it_gets(int limit) throws Exception {
    String user = "limited" + limit;
    server.sql("CREATE USER " + user + " PASSWORD 'hunter2' CONNECTION LIMIT " + limit);
    execute(server.url(), printedSql("postgresql", "--store-user", user));
    onUpdate("PERFORM pg_sleep(0.3)");
    Database node = connect(as(user));

    var writer = inBackground(() -> assertThat(write(node, 1, "two")).isEqualTo(COMMITTED));
    do {
      assertThat(read(node).state()).isPresent();
      assertThat(node.nodes().beat(StoreContract.presence(A, 1)).nodes()).hasSize(1);
    } while (!writer.isDone());

    assertThat(writer.get()).isNull();
  }

  @Test
  void a_slow_call_gets_a_connection_of_its_own_and_an_idle_node_keeps_two() throws Exception {
    String count = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'elastic'";
    Database node = connect(options.withStore(server.url() + "&ApplicationName=elastic"));
    onUpdate("PERFORM pg_sleep(600)");
    var slow = inBackground(() -> write(node, 1, "two"));
    server.await("SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'");

    assertThat(read(node)).isEqualTo(row(1, "one"));

    server.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    assertThat(slow.get()).isNotNull();
    eventually()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> !node.counts().isEmpty() && server.sql(count).equals("2"));
  }

  @Test
  void a_heartbeat_among_100_nodes_is_small_and_has_the_current_list_of_a_rival() throws Exception {
    var all =
        IntStream.rangeClosed(1, 100)
            .mapToObj(i -> new NodeId(new NodeName("shop-" + i), 1L << 40))
            .toList();
    var address = StoreContract.address("127.0.0.1", 1);
    for (NodeId id : all) {
      store.nodes().beat(new Presence(id, address, Set.copyOf(all), 1));
    }
    store.nodes().choose(new Side(2, Set.copyOf(all)));
    var proxy = closeLater(new PostgresProxy(server));
    Connection only = closeLater(DriverManager.getConnection(proxy.url()));
    var table =
        connect(
                options.withStore(
                    PostgresStoreIT.lending(new LinkedBlockingQueue<>(List.of(only)))))
            .nodes();
    var reached = Set.copyOf(all.subList(0, 67));
    for (int beats = 1; beats <= 10; beats++) {
      proxy.bytes.set(0);
      assertThat(table.beat(new Presence(A, address, reached, beats)).nodes()).hasSize(101);
    }
    assertThat(proxy.bytes).hasValueBetween(100, 1_500);

    var rival = new Presence(all.getLast(), address, Set.of(B), 2);
    store.nodes().beat(rival);
    // As after a crash of the database, which loses heartbeats.
    server.sql("UPDATE roster_nodes SET beats = 3, reaches = '' WHERE node = 'a#1'");
    var own = new Presence(A, address, reached, 11);
    assertThat(table.beat(own).nodes()).contains(rival);
    assertThat(store.nodes().beat(rival).nodes()).contains(own);
  }

  @Test
  void the_locks_of_a_vanished_node_are_freed() throws Exception {
    var proxy = closeLater(new PostgresProxy(server));
    Database vanishing = connect(options.withStore(proxy.url()));
    proxy.vanishBeforeLast(PostgresProxy.EXECUTE_BYTES + PostgresProxy.SYNC_BYTES);
    var _ = inBackground(() -> write(vanishing, 1, "two"));
    server.await("SELECT count(*) = 1" + HOLDING);

    Database node = connectImpatiently(options);

    eventually().until(() -> node.open(List.of(opening(ownership, B))).getFirst().isOwnedBy(B));
    assertThat(read(store)).isEqualTo(row(1, "one"));
  }

  @Test
  void a_write_frees_the_locks_of_a_vanished_node_that_sets_no_mark() throws Exception {
    var proxy = closeLater(new PostgresProxy(server));
    // The proxy ends this connection. Its own close would wait for the statement.
    var release =
        DriverManager.getConnection(proxy.url())
            .prepareStatement("SELECT * FROM roster_release(?, '{cart}', '{7}', ?, ?, ?)");
    release.setLong(1, Long.parseUnsignedLong(store.id(), 16));
    release.setObject(2, new long[] {ownership.generation()});
    release.setObject(3, new long[] {ownership.term()});
    release.setObject(4, new String[] {Columns.owner(ownership)});
    proxy.vanishBeforeLast(PostgresProxy.SYNC_BYTES);
    var _ = inBackground(release::execute);
    server.await("SELECT count(*) = 1" + HOLDING);

    Database node = connectImpatiently(options);

    eventually().until(() -> write(node, 1, "two") == COMMITTED);
  }

  @Test
  void a_lock_of_another_program_stays_and_delays_only_its_shard() throws Exception {
    Connection program = closeLater(DriverManager.getConnection(server.url()));
    program.setAutoCommit(false);
    closeLater(program.createStatement()).execute("SELECT * FROM roster_shards FOR UPDATE");
    Database node = connectImpatiently(options);
    server.await("SELECT query_start < now() - interval '2 s'" + HOLDING);
    var free = opening(Ownership.unopened(new ShardId("cart", 8)), B);

    var headers =
        eventually().until(() -> node.open(List.of(opening(ownership, B), free)), _ -> true);

    assertThat(headers).containsExactlyInAnyOrder(ownership, free.next());
    eventually().until(() -> node.open(List.of(opening(ownership, B))).contains(ownership));
    assertThat(program.isValid(0)).isTrue();
  }

  @Test
  void a_rotated_password_is_read_from_its_file(@TempDir Path folder) throws Exception {
    server.sql("CREATE USER rotating SUPERUSER PASSWORD 'first'");
    Path file = Files.writeString(folder.resolve("password"), "first\n");
    Database node =
        connectImpatiently(options.withStoreUser("rotating").withStorePasswordFile(file));
    String disconnect =
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'rotating'";
    List<ILoggingEvent> log = captureLog();

    Files.writeString(file, "too early\n");
    server.sql(disconnect);
    eventually().until(() -> write(node, 1, "two") == COMMITTED);

    Files.delete(file);
    server.sql("ALTER USER rotating PASSWORD 'hunter2'");
    eventually()
        .untilAsserted(
            () -> {
              server.sql(disconnect);
              assertThat(failureOf(node::counts))
                  .hasMessageContaining("password authentication failed");
            });

    Files.writeString(file, "hunter2\r\n");
    eventually().until(() -> write(node, 2, "three") == COMMITTED);
    assertThat(log.toString())
        .containsOnlyOnce("password authentication failed")
        .containsOnlyOnce("cannot read the password again")
        .doesNotContain("hunter2");
  }

  @Test
  void a_rotated_password_is_read_while_the_last_host_is_down(@TempDir Path folder)
      throws Exception {
    var down = closeLater(new Socket());
    down.bind(StoreContract.address("127.0.0.1", 0));
    String url =
        server.url().replace("/postgres?", ",127.0.0.1:" + down.getLocalPort() + "/postgres?");
    Path file = Files.writeString(folder.resolve("password"), "outdated");
    NodeOptions node = options.withStore(url + "&hostRecheckSeconds=0").withStorePasswordFile(file);

    Files.writeString(file, server.password());

    assertThat(connect(node).id()).isEqualTo(store.id());
  }

  private List<ILoggingEvent> captureLog() {
    var logger = (Logger) LoggerFactory.getLogger("io.roster.sql");
    var appender = new ListAppender<ILoggingEvent>();
    appender.list = new CopyOnWriteArrayList<>();
    appender.start();
    logger.addAppender(appender);
    closeLater(() -> logger.detachAppender(appender));
    return appender.list;
  }

  @Test
  void the_printed_sql_finds_the_tables_behind_a_new_schema() throws Exception {
    server.sql("CREATE USER shop SUPERUSER PASSWORD 'hunter2'; CREATE SCHEMA AUTHORIZATION shop");

    execute(server.url(), "SET ROLE shop;" + printedSql("postgresql", "--store-user", "shop"));

    assertThat(connect(as("shop")).id()).isEqualTo(store.id());
  }

  @Test
  void the_printed_sql_finds_the_tables_in_the_schema_of_the_user() throws Exception {
    server.sql("CREATE USER \"O'Hara\" PASSWORD 'hunter2'");
    server.sql("CREATE DATABASE own");
    String url = server.url().replace("/postgres?", "/own?");
    execute(url, "CREATE SCHEMA AUTHORIZATION \"O'Hara\"");
    connect(as("O'Hara").withStore(url));

    execute(url, printedSql("postgresql", "--store-user", "O'Hara"));

    assertThat(
            server.run(
                "psql",
                "-XAt",
                "own",
                "-c",
                "SELECT schemaname FROM pg_tables WHERE tablename = 'roster_workers'"))
        .isEqualTo("O'Hara");
  }

  @Test
  void the_printed_grants_suffice_in_a_locked_down_database() throws Exception {
    server.sql("CREATE USER guest PASSWORD 'hunter2'");
    server.sql("CREATE DATABASE locked");
    String url = server.url().replace("/postgres?", "/locked?");
    execute(
        url, "REVOKE ALL ON SCHEMA public FROM PUBLIC; REVOKE ALL ON pg_stat_activity FROM PUBLIC");

    execute(url, printedSql("postgresql", "--store-user", "guest"));

    new RandomRequests(1, connect(as("guest").withStore(url))).compare(100);
  }

  private NodeOptions as(String user) {
    return options.withStoreUser(user).withStorePassword("hunter2");
  }

  @Test
  void a_limit_of_the_server_is_an_outage() {
    onUpdate("RAISE program_limit_exceeded USING MESSAGE = 'avoiding a wraparound'");

    assertThat(failureOf(() -> write(store, 1, "two"))).hasMessageContaining("wraparound");
  }

  @Test
  void a_state_that_is_too_large_for_an_index_is_refused() throws StoreException {
    server.sql("CREATE INDEX states ON roster_workers (state)");
    closeLater(() -> server.sql("DROP INDEX states"));

    assertThat(write(store, 1, "s".repeat(3_000))).isEqualTo(REFUSED);
  }

  @Test
  void other_warnings_of_the_server_fail_no_write() throws StoreException {
    onUpdate("RAISE WARNING 'the database must be vacuumed'");

    assertThat(write(store, 1, "two")).isEqualTo(COMMITTED);
  }

  private void onUpdate(String statement) {
    server.sql(
        """
        CREATE FUNCTION hook() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s; RETURN new; END $$;
        CREATE TRIGGER hook BEFORE UPDATE ON roster_workers FOR EACH ROW EXECUTE FUNCTION hook()
        """
            .formatted(statement));
    closeLater(() -> server.sql("DROP FUNCTION hook CASCADE"));
  }

  @Test
  void a_base_backup_is_no_standby() throws StoreException {
    var backup =
        inBackground(
            () ->
                server.run(
                    "pg_basebackup", "--pgdata=backup", "--checkpoint=fast", "--max-rate=32k"));
    server.await("SELECT count(*) = 2 FROM pg_stat_replication");

    assertThat(store.warnings()).isEmpty();

    server.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
    eventually().until(backup::isDone);
  }
}
