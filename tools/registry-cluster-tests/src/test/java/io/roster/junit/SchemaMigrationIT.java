package io.roster.junit;

import static io.roster.junit.ReleasedStoresIT.execute;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.internal.Databases;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A starting node migrates the tables of release 2, which have schema 2. */
class SchemaMigrationIT {

  private static final String VERSIONS =
      "SELECT array_agg(version ORDER BY version) FROM roster_schema";

  @Test
  void nodes_that_start_at_once_migrate_a_sqlite_file(@TempDir Path folder) throws Exception {
    Path file = Files.write(folder.resolve("workers.db"), recorded("sqlite.db"));

    startAtOnce("jdbc:sqlite:" + file);
  }

  @Test
  @Requires(Requirement.POSTGRES)
  void nodes_that_start_at_once_migrate_postgresql_and_repeat_it_after_a_deadlock()
      throws Exception {
    try (var server = serverOfRelease2()) {
      server.sql(
          """
          CREATE SEQUENCE attempts;
          CREATE FUNCTION fail_once() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
            IF nextval('public.attempts') = 1 THEN RAISE deadlock_detected; END IF;
          END $$;
          CREATE EVENT TRIGGER once ON ddl_command_start WHEN TAG IN ('ALTER TABLE') EXECUTE FUNCTION fail_once()
          """);

      startAtOnce(server.url());

      assertThat(server.sql(VERSIONS)).isEqualTo("{1,2,3}");
    }
  }

  @Test
  @Requires(Requirement.POSTGRES)
  void a_node_refuses_to_start_while_a_long_transaction_blocks_it_or_it_may_not_change_the_tables()
      throws Exception {
    try (var server = serverOfRelease2()) {
      try (var backup = DriverManager.getConnection(server.url());
          var statement = backup.createStatement()) {
        statement.execute("BEGIN; LOCK roster_workers IN ACCESS SHARE MODE");

        assertThatThrownBy(() -> open(options(server.url())))
            .hasMessageContainingAll("cannot migrate", "long transaction");
      }
      server.sql(
          "CREATE USER shop PASSWORD 'hunter2'; GRANT ALL ON ALL TABLES IN SCHEMA public TO shop");
      var options = options(server.url()).withStoreUser("shop").withStorePassword("hunter2");
      assertThatThrownBy(() -> open(options))
          .hasMessageContainingAll("cannot migrate", "'roster store sql' prints the SQL");
      assertThat(server.sql(VERSIONS)).isEqualTo("{1,2}");

      var sql = new StringWriter();
      var out = new PrintWriter(sql, true);
      assertThat(Main.run(out, out, "store", "sql", "--finish-upgrade", "--store-user", "shop"))
          .isZero();
      execute(server.url(), sql.toString());

      try (var database = open(options)) {
        assertUsable(database);
      }
    }
  }

  @Test
  @Requires(Requirement.POSTGRES)
  void after_the_restore_of_an_older_schema_a_running_node_waits_for_the_next_start()
      throws Exception {
    try (var server = serverOfRelease2()) {
      server.run("pg_dump", "--format=custom", "--file=dump");
      try (var running = open(options(server.url()))) {
        assertUsable(running);
        server.sql("DROP VIEW roster_states");
        server.run("pg_restore", "--dbname=postgres", "--clean", "dump");

        assertThatThrownBy(running::verify).hasMessageContaining("older schema");
        assertThatThrownBy(running::headers).hasMessageContaining("older schema");

        open(options(server.url())).close();

        assertUsable(running);
        assertThat(running.goneBack()).isPresent();
      }
    }
  }

  private static void startAtOnce(String url) throws Exception {
    Callable<Boolean> start =
        () -> {
          try (var database = open(options(url))) {
            assertUsable(database);
            return true;
          }
        };
    try (var threads = Executors.newCachedThreadPool()) {
      for (var started : threads.invokeAll(Collections.nCopies(3, start))) {
        var _ = started.get();
      }
    }
  }

  private static void assertUsable(Database database) throws StoreException {
    database.verify();
    assertThat(database.headers()).anyMatch(it -> it.type().equals("diary"));
    assertThat(database.counts()).containsEntry("sample", 3L);
  }

  private static NodeOptions options(String url) {
    return NodeOptions.loopback("b").withStore(url).withStoreTimeout(ClusterLoop.TIMEOUT);
  }

  private static Database open(NodeOptions options) throws StoreException {
    return Databases.open(options).orElseThrow();
  }

  private static LocalPostgres serverOfRelease2() throws Exception {
    String dump = new String(recorded("postgresql.sql"), UTF_8);
    var server = LocalPostgres.start();
    execute(server.url(), dump);
    return server;
  }

  private static byte[] recorded(String name) throws IOException {
    return Release.from(2).findFirst().orElseThrow().unpack(name);
  }
}
