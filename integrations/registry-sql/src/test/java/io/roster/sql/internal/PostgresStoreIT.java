package io.roster.sql.internal;

import static io.roster.node.fleet.internal.store.Change.Result.COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore.Load;
import io.roster.node.internal.Databases;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Requires(Requirement.POSTGRES)
@SuppressWarnings("NullAway.Init") // set before all tests
@Tag("slow")
@Tag("smoke")
class PostgresStoreIT extends SqlStoreContract {

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static LocalPostgres server;

  @BeforeAll
  static void startServer() {
    server = LocalPostgres.start();
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Override
  String url() {
    return server.url();
  }

  @Override
  String emptyDatabase() throws SQLException {
    String schema = uniqueName();
    execute(url(), "CREATE SCHEMA %1$s; GRANT USAGE ON SCHEMA %1$s TO PUBLIC".formatted(schema));
    return url() + "&currentSchema=" + schema;
  }

  @Override
  void refuseBad() throws SQLException {
    execute(url(), "ALTER TABLE roster_workers ADD CHECK (name <> 'bad')");
  }

  @Test
  void an_opening_waits_for_a_commit_in_flight() {
    // On a slow machine, an attempt can end with the store's lock timeout.
    await()
        .atMost(PATIENCE)
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .until(this::opensDuringCommit);
  }

  private boolean opensDuringCommit() throws Exception {
    String name = uniqueName();
    Ownership old = open(Ownership.unopened(new ShardId(name, 0)), A);
    commit(put(old, name, 0, "one"));
    try (var threads = Executors.newCachedThreadPool();
        Connection blocker =
            lock("SELECT FROM roster_workers WHERE name = '" + name + "' FOR UPDATE")) {
      var inFlight = threads.submit(() -> commit(put(old, name, 1, "two")));
      awaitWaiting(1, inFlight::isDone);
      var loaded =
          threads.submit(() -> store.load(List.of(new Load(open(old, B), name(name), false))));
      awaitWaiting(2, loaded::isDone);

      blocker.rollback();

      assertThat(inFlight.get()).containsExactly(COMMITTED);
      assertThat(loaded.get()).containsExactly(row(2, "two"));
      return true;
    }
  }

  @Test
  void lock_waits_end_on_the_server_and_do_not_delay_heartbeats() throws Exception {
    try (var threads = Executors.newCachedThreadPool();
        var _ = lock("LOCK roster_counts")) {
      var calls =
          Stream.generate(() -> threads.submit(() -> failureOf(store::counts))).limit(6).toList();

      assertThat(store.nodes().beat(presence(A, 1)).nodes()).hasSize(1);

      for (var call : calls) {
        assertThat(call.get()).isNotNull();
      }
      awaitWaiting(0, () -> false);
    }
  }

  @Test
  void a_call_fails_if_the_server_stops_reading() throws Exception {
    useShortTimeout();
    try (var _ = server.pause()) {
      // More than the sockets' buffers hold.
      assertThat(failureOf(() -> commit(put(ownership, "x", 0, "s".repeat(12 << 20))))).isNotNull();
      assertThat(failureOf(() -> store.nodes().beat(presence(A, 1)))).isNotNull();
    }
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> commit(put(ownership, "x", 0, "")).contains(COMMITTED));
  }

  @Test
  void acknowledged_writes_survive_a_crash_and_work_resumes() throws Exception {
    commit(put(ownership, "x", 0, "one"));
    useShortTimeout();

    server.kill();
    await()
        .atMost(PATIENCE)
        .until(() -> !failureOf(() -> commit(put(ownership, "x", 1, "two"))).mayHaveApplied());
    server.restart();

    await().atMost(PATIENCE).ignoreExceptions().until(() -> load("x").equals(row(1, "one")));
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> store.nodes().beat(presence(A, 1)).side().version() == 1);
  }

  @Test
  void a_wrong_url_is_refused_without_its_password() throws SQLException {
    String base = "jdbc:postgresql://127.0.0.1:" + server.port();
    execute(url(), "CREATE DATABASE latin ENCODING LATIN1 TEMPLATE template0");

    assertRefused(
        options().withStore(base + "/postgres?user=roster&password=hunter2"),
        "password authentication failed");
    assertRefused(
        options().withStore(url()).withStorePassword("hunter2"), "password authentication failed");
    assertRefused(options().withStore(base + "/postgres?user=roster"), "no password was provided");
    assertRefused(
        options().withStore(url().replace("/postgres?", "/nothing?")),
        "\"nothing\" does not exist");
    assertRefused(options().withStore(url().replace("/postgres?", "/latin?")), "UTF8, got: LATIN1");
    assertRefused(
        options().withStore(url() + "&options=-c%20default_transaction_read_only=on"), "read-only");
    assertThat(store.location()).isEqualTo(base + "/postgres");
  }

  @Test
  void a_user_who_may_not_create_tables_needs_the_printed_sql() throws Exception {
    String url = emptyDatabase();
    String user = uniqueName();
    execute(url, "CREATE USER " + user + " PASSWORD 'hunter2'");
    var options = options().withStore(url).withStoreUser(user).withStorePassword("hunter2");
    assertRefused(options, "roster store sql");

    execute(url, printedSql("postgresql", "--store-user", user));

    new RandomRequests(1, closeLater(Databases.open(options).orElseThrow())).compare(200);
    execute(url, "SET ROLE " + user + "; DO $$ BEGIN PERFORM FROM roster_states; END $$");
    execute(url, "REVOKE DELETE ON roster_kept FROM " + user);
    assertRefused(options, "lacks the privilege DELETE on roster_kept");
  }

  @Test
  void a_node_starts_although_its_first_request_gets_no_connection() throws StoreException {
    var asked = new AtomicInteger();
    var source =
        proxy(
            DataSource.class,
            (_, _, _) -> {
              // The first connection only checks the tables.
              if (asked.incrementAndGet() == 2) {
                throw new SQLException("the pool is exhausted");
              }
              return DriverManager.getConnection(url());
            });

    var database = Databases.open(options().withCluster(cluster).withStore(source)).orElseThrow();

    assertThat(closeLater(database).id()).isEqualTo(store.id());
    assertThat(asked).hasValueGreaterThan(2);
  }

  @Test
  void connections_of_a_data_source_are_left_as_they_were() throws Exception {
    var idle = new LinkedBlockingQueue<Connection>();
    for (int i = 0; i < 2; i++) {
      Connection connection = DriverManager.getConnection(url());
      connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      connection.setAutoCommit(false);
      idle.add(connection);
    }

    try (var database =
        Databases.open(options().withCluster(cluster).withStore(lending(idle))).orElseThrow()) {
      database.nodes().beat(presence(A, 1));
      database.commit(List.of(put(ownership, "x", 0, "one")));
      assertThat(load("x")).isEqualTo(row(1, "one"));
      assertThat(database.location()).isEqualTo(store.location());
    }

    assertThat(idle).hasSize(2);
    for (Connection connection : idle) {
      try (connection) {
        assertThat(connection.getAutoCommit()).isFalse();
        assertThat(connection.getNetworkTimeout()).isZero();
        assertThat(connection.getTransactionIsolation())
            .isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
        assertThat(
                number(
                    connection,
                    "SELECT count(*) FROM pg_settings WHERE source = 'session' AND name !~ 'isolation|application|float'"))
            .isZero();
      }
    }
  }

  @Test
  void heartbeats_go_on_while_the_application_has_all_other_connections() throws Exception {
    var idle = new LinkedBlockingQueue<Connection>();
    try (Connection only = DriverManager.getConnection(url())) {
      idle.add(only);
      var options = options().withStore(lending(idle)).withStoreTimeout(SHORT_TIMEOUT);
      var database = closeLater(Databases.open(options).orElseThrow());
      database.nodes().beat(presence(A, 1));

      assertThat(failureOf(database::counts))
          .hasMessageContaining("no connection")
          .matches(e -> !e.mayHaveApplied());
      assertThat(database.nodes().beat(presence(A, 2)).nodes()).containsExactly(presence(A, 2));
    }
  }

  @Test
  void asynchronous_commits_cause_a_warning() throws StoreException {
    store.nodes().beat(presence(A, 1));
    var options = options().withStore(url() + "&options=-c%20synchronous_commit=off");

    assertThat(store.warnings()).isEmpty();
    assertThat(closeLater(Databases.open(options).orElseThrow()).warnings())
        .singleElement()
        .asString()
        .startsWith("synchronous_commit is off");
  }

  /** A pool that resets nothing. */
  static DataSource lending(BlockingQueue<Connection> idle) {
    return proxy(
        DataSource.class,
        (_, _, _) -> {
          Connection real = idle.take();
          return proxy(
              Connection.class,
              (_, method, arguments) ->
                  method.getName().equals("close")
                      ? idle.add(real)
                      : method.invoke(real, arguments));
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            PostgresStoreIT.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Runs a statement in a transaction that stays open. */
  private Connection lock(String sql) throws SQLException {
    Connection connection = DriverManager.getConnection(url());
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
    return connection;
  }

  private void awaitWaiting(int statements, BooleanSupplier isOver) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url())) {
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(5))
          .until(
              () ->
                  isOver.getAsBoolean()
                      || number(connection, "SELECT count(*) FROM pg_locks WHERE NOT granted")
                          == statements);
    }
  }

  private static long number(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getLong(1);
    }
  }

  private static String uniqueName() {
    return "n" + UUID.randomUUID().toString().replace("-", "");
  }
}
