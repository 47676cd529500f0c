package io.roster.sql.internal.postgres;

import io.roster.node.fleet.internal.store.StoreException;
import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.Failures;
import io.roster.sql.internal.backend.TimeLimits;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Runs requests as calls of the functions in {@code postgresql.sql}, each in one round trip. */
public final class PostgresBackend implements Backend {

  private static final String WARNINGS =
      """
      SELECT name || ' is off: ' || effect FROM (VALUES
        ('fsync', 'a power failure can corrupt the database'),
        ('full_page_writes', 'a power failure can corrupt the database'),
        ('synchronous_commit', 'a crash of the database can lose acknowledged writes'),
        ('autovacuum', 'the tables grow without limit')) AS s (name, effect)
      WHERE current_setting(name) = 'off'
      UNION ALL SELECT 'replication is asynchronous: a failover can lose acknowledged writes'
      WHERE EXISTS (SELECT FROM pg_stat_replication
        WHERE application_name NOT IN ('pg_basebackup', 'pg_receivewal') AND state IS DISTINCT FROM 'backup') AND
        (current_setting('synchronous_standby_names') = '' OR current_setting('synchronous_commit') = 'local')
      """;

  private final String location;
  private final Connections connections;
  private final TimeLimits limits;
  private final ReasonLog reasons;
  private final PostgresTransactions transactions;
  private final StuckLocks stuckLocks;
  private final Watchdog watchdog = Watchdog.start();

  public PostgresBackend(
      String location, Connections connections, TimeLimits limits, ReasonLog reasons) {
    this.location = location;
    this.connections = connections;
    this.limits = limits;
    this.reasons = reasons;
    transactions = new PostgresTransactions(limits);
    stuckLocks = new StuckLocks(limits);
  }

  @Override
  public <T> T call(Access access, Work<T> work) throws StoreException {
    return run(access, work::run);
  }

  private interface PostgresWork<T> {
    T run(PostgresSession session) throws SQLException;
  }

  private <T> T run(Access access, PostgresWork<T> work) throws StoreException {
    Connection connection = take(access);
    var watch = watchdog.watch(connection, limits.reply(access));
    boolean isBroken = false;
    try (var _ = Autocommit.enter(connection)) {
      var session = new PostgresSession(connection, watch, transactions, stuckLocks);
      stuckLocks.freeIfSuspected(session);
      return work.run(session);
    } catch (SQLException e) {
      isBroken = PostgresErrors.isBroken(e);
      boolean isLate = watch.end();
      if (isLate || PostgresErrors.has(e, PostgresErrors.LOCK_TIMEOUT)) {
        stuckLocks.suspect();
      } else if (isBroken) {
        // A connection to a standby passes every check of a pool.
        PostgresTransactions.abort(connection);
      }
      String problem = isLate ? "no reply in time" : PostgresErrors.describe(e);
      throw Failures.sent(location, isRefusal(e) ? problem : report(problem), e);
    } finally {
      boolean isAborted = watch.end();
      connections.giveBack(access, connection, isBroken || isAborted);
    }
  }

  private String report(String problem) {
    if (watchdog.isClosed()) {
      return "it is closed";
    }
    reasons.add(problem);
    return problem;
  }

  private Connection take(Access access) throws StoreException {
    if (watchdog.isClosed()) {
      throw Failures.notSent(location, "it is closed");
    }
    try {
      return connections.take(access);
    } catch (SQLException e) {
      throw Failures.notSent(location, report(Failures.describe(e)));
    }
  }

  @Override
  public boolean isRefusal(SQLException failure) {
    return PostgresErrors.isRefusal(failure);
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public List<String> warnings() throws StoreException {
    return run(Access.READ, session -> session.run(WARNINGS, row -> row.getString(1)));
  }

  @Override
  public void close() {
    watchdog.close();
    connections.close();
  }
}
