package io.roster.sql.internal;

import com.google.common.collect.Comparators;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.roster.sql.internal.Backend.Access;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The node's own connections: one pool for heartbeats, and one for all other calls. */
final class PooledConnections implements Connections {

  private static final Duration LOGIN_INTERVAL = Duration.ofMillis(150);
  private static final Duration LOGIN_INTERVAL_MAX = Duration.ofSeconds(3);

  private final Reconnecting source;
  private final HikariDataSource shared;
  private final HikariDataSource heartbeats;

  PooledConnections(PostgresLogin login, TimeLimits limits, ReasonLog reasons) {
    source = new Reconnecting(login, reasons);
    shared = pool("roster-store", SHARED, Access.WRITE, limits);
    heartbeats = pool("roster-heartbeat", 1, Access.HEARTBEAT, limits);
  }

  private HikariDataSource pool(String name, int size, Access access, TimeLimits limits) {
    var config = new HikariConfig();
    config.setPoolName(name);
    config.setDataSource(source);
    config.setMaximumPoolSize(size);
    config.setConnectionTimeout(limits.borrow(access).toMillis());
    config.setValidationTimeout(Math.max(250, limits.timeout().toMillis() / 6));
    config.setInitializationFailTimeout(-1);
    return new HikariDataSource(config);
  }

  private HikariDataSource poolFor(Access access) {
    return access == Access.HEARTBEAT ? heartbeats : shared;
  }

  @Override
  public Connection take(Access access) throws SQLException {
    try {
      return poolFor(access).getConnection();
    } catch (SQLException e) {
      throw Objects.requireNonNullElse(source.lastFailure, e);
    }
  }

  @Override
  public void giveBack(Access access, Connection connection, boolean isBroken) {
    if (isBroken) {
      // The others are probably broken too, and each would cost a call its time limit.
      poolFor(access).getHikariPoolMXBean().softEvictConnections();
    }
    try {
      connection.close();
    } catch (SQLException _) {
      // The pool has dropped it.
    }
  }

  @Override
  public void close() {
    source.closed.countDown();
    shared.close();
    heartbeats.close();
  }

  /** A refused login costs the server a process and a log line, so those back off. */
  static Duration intervalAfter(SQLException failure, Duration previous) {
    return PostgresErrors.isRefusedLogin(failure)
        ? Comparators.min(previous.multipliedBy(2), LOGIN_INTERVAL_MAX)
        : LOGIN_INTERVAL;
  }

  /**
   * Tries until it has a connection. If it threw instead, HikariCP would back off for up to five
   * seconds, which cannot be configured.
   */
  private static final class Reconnecting implements DataSource {

    private final PostgresLogin login;
    private final ReasonLog reasons;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable SQLException lastFailure;

    Reconnecting(PostgresLogin login, ReasonLog reasons) {
      this.login = login;
      this.reasons = reasons;
    }

    @Override
    public Connection getConnection() throws SQLException {
      try {
        long next = System.nanoTime();
        Duration interval = LOGIN_INTERVAL;
        while (!closed.await(next - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          next = System.nanoTime();
          try {
            Connection connection = login.connectPromptly();
            lastFailure = null;
            return connection;
          } catch (SQLException e) {
            lastFailure = e;
            if (closed.getCount() > 0) {
              reasons.add(Failures.describe(e));
            }
            interval = intervalAfter(e, interval);
            next += interval.toNanos();
          }
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      throw new SQLException("the store is closed");
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
      throw new SQLFeatureNotSupportedException();
    }

    /** How long the pool's shutdown waits for an attempt, in seconds. */
    @Override
    public int getLoginTimeout() {
      return 4;
    }

    @Override
    public void setLoginTimeout(int seconds) {}

    @Override
    public @Nullable PrintWriter getLogWriter() {
      return null;
    }

    @Override
    public void setLogWriter(PrintWriter writer) {}

    @Override
    public java.util.logging.Logger getParentLogger() throws SQLFeatureNotSupportedException {
      throw new SQLFeatureNotSupportedException();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
      throw new SQLFeatureNotSupportedException();
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
      return false;
    }
  }
}
