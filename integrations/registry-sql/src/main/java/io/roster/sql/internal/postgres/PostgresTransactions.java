package io.roster.sql.internal.postgres;

import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.Backend.Access;
import io.roster.sql.internal.backend.Schemas;
import io.roster.sql.internal.backend.TimeLimits;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.util.PSQLWarning;

/**
 * Runs each query of a node as a transaction on a primary. The driver sends all its statements in
 * one round trip. All settings end with it, so a pooler may share the connection. Thread-safe.
 */
final class PostgresTransactions {

  /** Begins each statement that can run while the transaction holds locks. */
  static final String MARK = "/* roster */";

  static final String BEGIN = "BEGIN ISOLATION LEVEL READ COMMITTED;";

  /**
   * A higher {@code client_min_messages} would hide that the wait for a standby was cancelled. A
   * scan of a small table would read all the row versions that a long transaction keeps. Planning a
   * query for its values takes longer than running it.
   */
  private static final String PREPARE =
      """
      SELECT current_setting('transaction_read_only')::bool,
        set_config('client_min_messages', 'warning', true), set_config('lock_timeout', '{millis}', true),
        set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true), set_config('roster.schema', '{schema}', true),
        set_config('plan_cache_mode', 'force_generic_plan', true);\
      """;

  /*
   * A commit is visible before it is replicated if its wait was cancelled or the server restarted.
   * A row lock is logged, so this transaction's commit waits until the standby has all earlier ones.
   * That wait has no limit and outlasts the client. The advisory lock admits one such wait for each
   * node; otherwise its repeats would use up the server's connections while a standby is away.
   */
  private final String awaitStandby =
      """
      SELECT FROM roster_clusters
      WHERE current_setting('synchronous_standby_names') <> '' AND pg_advisory_xact_lock(%s)::text = ''
      LIMIT 1 FOR KEY SHARE\
      """
          .formatted(new SecureRandom().nextLong());

  private final String before;

  PostgresTransactions(TimeLimits limits) {
    before =
        BEGIN
            + PREPARE
                .replace("{schema}", Integer.toString(Schemas.VERSION))
                .replace("{millis}", Long.toString(limits.borrow(Access.WRITE).toMillis()))
            + MARK;
  }

  /** Extends a query, so that a synchronous standby has all that it has seen when it returns. */
  String awaitingStandby(String query) {
    return query + ";" + MARK + awaitStandby;
  }

  <T> List<T> run(Connection connection, String query, Backend.Reader<T> reader, Object... values)
      throws SQLException {
    String sql = before + query + ";" + MARK + "COMMIT";
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      try {
        statement.execute();
      } catch (SQLException e) {
        rollBack(connection);
        throw e;
      }
      requireReplicated(statement);
      ResultSet isReadOnly = nextResult(statement);
      if (isReadOnly.next() && isReadOnly.getBoolean(1)) {
        throw new SQLException(PostgresErrors.NOT_PRIMARY, PostgresErrors.READ_ONLY);
      }
      var result = new ArrayList<T>();
      reader.readAll(nextResult(statement), result);
      return result;
    }
  }

  private static ResultSet nextResult(Statement statement) throws SQLException {
    statement.getMoreResults();
    return statement.getResultSet();
  }

  /** After an error, the server skips the COMMIT. It has released the locks already. */
  static void rollBack(Connection connection) {
    try (Statement statement = connection.createStatement()) {
      statement.execute("ROLLBACK");
    } catch (SQLException _) {
      abort(connection);
    }
  }

  /** Closes the socket, so that a pool drops the connection. */
  static void abort(Connection connection) {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException _) {
      // It is closed already.
    }
  }

  /** The warning shares its SQLSTATE with harmless ones, such as the request for a vacuum. */
  private static void requireReplicated(Statement statement) throws SQLException {
    for (SQLWarning it = statement.getWarnings(); it != null; it = it.getNextWarning()) {
      if (!(it instanceof PSQLWarning known)
          || "syncrep.c".equals(known.getServerErrorMessage().getFile())) {
        throw new SQLException(
            "the commit may not be on the standby: " + it.getMessage(),
            PostgresErrors.COMPLETION_UNKNOWN);
      }
    }
  }
}
