package io.roster.sql.internal.postgres;

import io.roster.sql.internal.backend.Failures;
import io.roster.sql.internal.backend.Schemas;
import io.roster.sql.internal.backend.SqlRequest;
import io.roster.sql.internal.backend.TimeLimits;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What a node checks, creates and migrates in PostgreSQL when it starts. */
public final class PostgresSetup {

  private static final List<String> TABLES =
      List.of(
          "roster_clusters",
          "roster_nodes",
          "roster_shards",
          "roster_workers",
          "roster_labels",
          "roster_counts",
          "roster_kept");
  private static final List<String> FUNCTIONS =
      Stream.concat(
              Stream.of(PostgresCommit.FUNCTION),
              Stream.of(SqlRequest.values())
                  .filter(it -> it.postgresStatement().isEmpty())
                  .map(SqlRequest::postgresFunction))
          .distinct()
          .toList();
  private static final String ADVICE = "; 'roster store sql' prints the SQL for an administrator";

  /**
   * A lock timeout and a deadlock. Running nodes lock the tables in another order than the script.
   */
  private static final Set<String> LOCK_FAILURES = Set.of("55P03", "40P01");

  /** Each attempt can stall the running nodes for about two seconds. */
  private static final int MIGRATION_ATTEMPTS = 3;

  private static final String UNFIT =
      """
      SELECT 'expected PostgreSQL 12 or newer, got: ' || current_setting('server_version')
      WHERE current_setting('server_version_num')::int4 < 120000
      UNION ALL SELECT 'expected a database with the encoding UTF8, got: ' || current_setting('server_encoding')
      WHERE current_setting('server_encoding') NOT IN ('UTF8', 'SQL_ASCII')
      UNION ALL SELECT '%s' WHERE current_setting('transaction_read_only')::bool
      """
          .formatted(PostgresErrors.NOT_PRIMARY);

  private static final String MISSING_PRIVILEGES =
      """
      SELECT p || ' on ' || t FROM unnest('{%s}'::text[]) t, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p
      WHERE NOT has_table_privilege(t, p)
      UNION ALL SELECT p || ' on roster_patches' FROM unnest('{SELECT,INSERT,DELETE}'::text[]) p
      WHERE NOT has_table_privilege('roster_patches', p)
      UNION ALL SELECT 'USAGE on roster_serials' WHERE NOT has_sequence_privilege('roster_serials', 'USAGE')
      UNION ALL SELECT 'EXECUTE on ' || f FROM unnest('{%s}'::text[]) f
      WHERE NOT has_function_privilege(f::regproc::oid, 'EXECUTE')
      """
          .formatted(String.join(",", TABLES), String.join(",", FUNCTIONS));

  private PostgresSetup() {}

  /** The statements that give a user, who does not own the tables, all that a node needs. */
  public static String grants(String user) {
    String grants =
        """
        IF NOT has_schema_privilege(_user, current_schema(), 'USAGE') THEN
          EXECUTE format('GRANT USAGE ON SCHEMA %%I TO %%I', current_schema(), _user);
        END IF;
        GRANT SELECT ON roster_schema TO %1$s;
        GRANT SELECT, INSERT, UPDATE, DELETE ON %2$s TO %1$s;
        GRANT SELECT, INSERT, DELETE ON roster_patches TO %1$s;
        IF to_regclass('roster_states') IS NOT NULL THEN
          GRANT SELECT ON roster_states TO %1$s;
        END IF;
        GRANT USAGE ON SEQUENCE roster_serials TO %1$s;
        GRANT EXECUTE ON FUNCTION %3$s TO %1$s;
        """
            .formatted(
                '"' + user.replace("\"", "\"\"") + '"',
                String.join(", ", TABLES),
                String.join(", ", FUNCTIONS));
    return Schemas.besideTables(grants, user);
  }

  public static void prepare(Connection connection, TimeLimits limits) throws SQLException {
    int timeout = connection.getNetworkTimeout();
    connection.setNetworkTimeout(Runnable::run, (int) limits.atStart(15).toMillis());
    try (var _ = Autocommit.enter(connection)) {
      List<String> unfit = texts(connection, UNFIT);
      if (!unfit.isEmpty()) {
        throw new SQLException(unfit.getFirst());
      }
      int version = version(connection);
      if (version < Schemas.VERSION || (version == Schemas.VERSION && hasOldView(connection))) {
        migrate(connection, version);
      }
      var _ =
          Schemas.requireUsable(
              Schemas.POSTGRES_VERSIONS,
              sql -> Integer.parseInt(texts(connection, sql).getFirst()));
      List<String> missing = texts(connection, MISSING_PRIVILEGES);
      if (!missing.isEmpty()) {
        throw new SQLException(
            "the user lacks the privilege "
                + missing.getFirst()
                + (missing.size() > 1 ? " and " + (missing.size() - 1) + " more" : "")
                + ADVICE);
      }
    } finally {
      if (!connection.isClosed()) {
        connection.setNetworkTimeout(Runnable::run, timeout);
      }
    }
  }

  private static int version(Connection connection) throws SQLException {
    var isReadable =
        texts(
            connection,
            "SELECT has_table_privilege(t, 'SELECT')::text FROM to_regclass('roster_schema') t WHERE t IS NOT NULL");
    if (isReadable.contains("false")) {
      throw new SQLException("the user lacks the privilege SELECT on roster_schema" + ADVICE);
    }
    return isReadable.isEmpty()
        ? 0
        : Integer.parseInt(texts(connection, Schemas.READ_VERSION).getFirst());
  }

  private static boolean hasOldView(Connection connection) throws SQLException {
    return !texts(connection, "SELECT 'old' WHERE " + Schemas.POSTGRES_OLD_VIEW).isEmpty();
  }

  /** One transaction, in which nodes that start at the same time take turns. */
  private static void migrate(Connection connection, int version) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try (Statement statement = connection.createStatement()) {
        statement.setEscapeProcessing(false);
        statement.execute(PostgresTransactions.BEGIN + Schemas.postgres("") + "COMMIT");
        return;
      } catch (SQLException e) {
        PostgresTransactions.rollBack(connection);
        boolean isLocked = LOCK_FAILURES.contains(String.valueOf(e.getSQLState()));
        if (!isLocked || attempt == MIGRATION_ATTEMPTS) {
          throw new SQLException(
              "cannot %s Roster's tables: %s%s"
                  .formatted(
                      version == 0 ? "create" : "migrate",
                      Failures.describe(e),
                      isLocked
                          ? "; start the node again when no long transaction, such as a backup, uses them"
                          : ADVICE));
        }
      }
    }
  }

  private static List<String> texts(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      var texts = new ArrayList<String>();
      while (rows.next()) {
        texts.add(rows.getString(1));
      }
      return texts;
    }
  }
}
