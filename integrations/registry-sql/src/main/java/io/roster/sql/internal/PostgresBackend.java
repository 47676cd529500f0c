package io.roster.sql.internal;

import io.roster.node.fleet.internal.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;

/** Runs requests as calls of the functions in {@code postgresql.sql}, each in one round trip. */
final class PostgresBackend implements Backend {

  /** The slowest transfer that succeeds: 4 MB a second. */
  private static final int BYTES_PER_MILLI = 4_000;

  /** The classes of SQLSTATE for bad data, a constraint, a limit, and an error from a trigger. */
  private static final Pattern REFUSAL = Pattern.compile("(22|23|54|P0)...");

  /** A failed connection, a server that shuts down, or one that is now a standby. */
  private static final Pattern BROKEN = Pattern.compile("08...|57P..|25006|null");

  private static final String WARNINGS =
      """
      SELECT name || ' is off: ' || effect FROM (VALUES
        ('fsync', 'a power failure can corrupt the database'),
        ('full_page_writes', 'a power failure can corrupt the database'),
        ('synchronous_commit', 'a crash of the database can lose acknowledged writes'),
        ('autovacuum', 'the tables grow without limit')) AS s (name, effect)
      WHERE current_setting(name) = 'off'
      UNION ALL SELECT 'replication is asynchronous: a failover can lose acknowledged writes'
      WHERE EXISTS (SELECT FROM pg_stat_replication) AND
        (current_setting('synchronous_standby_names') = '' OR current_setting('synchronous_commit') = 'local')
      """;

  private final String location;
  private final Connections connections;
  private final boolean isReadCommitted;
  private final TimeLimits limits;
  private final Watchdog watchdog = Watchdog.start();

  PostgresBackend(
      String location, Connections connections, boolean isReadCommitted, TimeLimits limits) {
    this.limits = limits;
    this.location = location;
    this.connections = connections;
    this.isReadCommitted = isReadCommitted;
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
    try (var _ = Autocommit.enter(connection, !isReadCommitted)) {
      return work.run(
          new PostgresSession(connection, bytes -> watch.addMillis(bytes / BYTES_PER_MILLI)));
    } catch (SQLException e) {
      isBroken = BROKEN.matcher(String.valueOf(e.getSQLState())).matches();
      String problem = watch.end() ? "no reply in time" : Failures.describe(e);
      throw Failures.sent(location, watchdog.isClosed() ? "it is closed" : problem, e);
    } finally {
      boolean isAborted = watch.end();
      connections.giveBack(access, connection, isBroken || isAborted);
    }
  }

  private Connection take(Access access) throws StoreException {
    if (watchdog.isClosed()) {
      throw Failures.notSent(location, "it is closed");
    }
    try {
      return connections.take(access);
    } catch (SQLException e) {
      throw Failures.notSent(location, Failures.describe(e));
    }
  }

  @Override
  public boolean isRefusal(SQLException failure) {
    return REFUSAL.matcher(String.valueOf(failure.getSQLState())).matches();
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public List<String> warnings() throws StoreException {
    return run(Access.READ, session -> PostgresSetup.texts(session.connection(), WARNINGS));
  }

  @Override
  public void close() {
    watchdog.close();
    connections.close();
  }
}
