package io.roster.sql.internal.postgres;

import static java.util.Objects.requireNonNull;

import io.roster.sql.internal.backend.Backend.Access;
import io.roster.sql.internal.backend.TimeLimits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The node's own connections: one pool for heartbeats, and one for all other calls. If a full
 * server leaves one pool without a connection, its calls use the other.
 */
public final class PooledConnections implements Connections {

  private record Loan(ElasticPool pool, long nanos) {}

  private final TimeLimits limits;
  private final ElasticPool shared;
  private final ElasticPool heartbeats;
  private final Map<Connection, Loan> loans = new ConcurrentHashMap<>();

  public PooledConnections(
      PostgresLogin login, TimeLimits limits, ReasonLog reasons, int connectionsMax) {
    this.limits = limits;
    shared = new ElasticPool("roster-store", connectionsMax - 1, login, limits, reasons);
    heartbeats = new ElasticPool("roster-heartbeat", 1, login, limits, reasons);
  }

  @Override
  public Connection take(Access access) throws SQLException {
    ElasticPool own = access == Access.HEARTBEAT ? heartbeats : shared;
    ElasticPool other = access == Access.HEARTBEAT ? shared : heartbeats;
    Duration wait = limits.borrow(access);
    long start = System.nanoTime();
    do {
      ElasticPool pool = own.isShutOut() ? other : own;
      Connection connection = pool.poll().orElse(null);
      if (connection != null) {
        loans.put(connection, new Loan(pool, System.nanoTime()));
        return connection;
      }
    } while (System.nanoTime() - start < wait.toNanos());
    throw own.loginFailure()
        .orElseGet(
            () -> new SQLException("no connection was free within " + wait.toMillis() + " ms"));
  }

  @Override
  public void giveBack(Access access, Connection connection, boolean isBroken) {
    Loan loan = requireNonNull(loans.remove(connection));
    loan.pool.giveBack(connection, loan.nanos, isBroken);
  }

  @Override
  public void close() {
    shared.stopLogins();
    heartbeats.stopLogins();
    shared.close();
    heartbeats.close();
  }
}
