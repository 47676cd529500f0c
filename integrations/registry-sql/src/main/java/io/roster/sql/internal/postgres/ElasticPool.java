package io.roster.sql.internal.postgres;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.pool.HikariPool;
import io.roster.core.internal.pace.Doubling;
import io.roster.sql.internal.backend.Failures;
import io.roster.sql.internal.backend.TimeLimits;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A pool that has as many connections as its {@link PoolSize} allows. By itself, HikariCP opens one
 * whenever two calls overlap, and the polls of an idle node keep it open. Thread-safe.
 */
final class ElasticPool {

  private static final Duration LOGIN_INTERVAL = Duration.ofMillis(150);
  private static final Duration LOGIN_INTERVAL_MAX = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 25;

  private final HikariConfig config = new HikariConfig();
  private final Reconnecting source;
  private final PoolSize size;
  private final HikariPool pool;

  ElasticPool(String name, int sizeMax, PostgresLogin login, TimeLimits limits, ReasonLog reasons) {
    size = new PoolSize(sizeMax, System.nanoTime());
    source = new Reconnecting(login, reasons);
    config.setPoolName(name);
    config.setDataSource(source);
    config.setMaximumPoolSize(1);
    // On a full server, another client would take the place of a retired connection.
    config.setMaxLifetime(0);
    config.setValidationTimeout(Math.max(250, limits.timeout().toMillis() / 6));
    config.setInitializationFailTimeout(-1);
    config.validate();
    pool = new HikariPool(config);
    source.isWanted = this::lacksConnections;
    source.isShutOut = this::isShutOut;
  }

  private boolean lacksConnections() {
    return pool.getTotalConnections() < config.getMaximumPoolSize();
  }

  /** Waits briefly for a connection. */
  Optional<Connection> poll() throws SQLException {
    if (source.closed.getCount() == 0) {
      throw new SQLException("the store is closed");
    }
    long start = System.nanoTime();
    boolean isExhausted = pool.getActiveConnections() >= config.getMaximumPoolSize();
    try {
      return Optional.of(pool.getConnection(POLL_MILLIS));
    } catch (SQLTransientConnectionException _) {
      return Optional.empty();
    } finally {
      if (isExhausted) {
        onWait(start);
      }
    }
  }

  private synchronized void onWait(long startNanos) {
    config.setMaximumPoolSize(size.afterWait(startNanos, System.nanoTime()));
  }

  void giveBack(Connection connection, long takenNanos, boolean isBroken) {
    if (isBroken) {
      // The others are probably broken too, and each would cost a call its time limit.
      pool.softEvictConnections();
    } else if (evictIfSpare(connection, takenNanos)) {
      return;
    }
    try {
      connection.close();
    } catch (SQLException _) {
      // The pool has dropped it.
    }
  }

  private synchronized boolean evictIfSpare(Connection connection, long takenNanos) {
    config.setMaximumPoolSize(
        size.afterUse(takenNanos, System.nanoTime(), pool.getActiveConnections() == 1));
    boolean isSpare = pool.getTotalConnections() > config.getMaximumPoolSize();
    if (isSpare) {
      pool.evictConnection(connection);
    }
    return isSpare;
  }

  Optional<SQLException> loginFailure() {
    return Optional.ofNullable(source.lastFailure);
  }

  /** Whether it has no connection because the server has none left. */
  boolean isShutOut() {
    return pool.getTotalConnections() == 0
        && loginFailure()
            .filter(it -> PostgresErrors.has(it, PostgresErrors.TOO_MANY_CONNECTIONS))
            .isPresent();
  }

  void stopLogins() {
    source.closed.countDown();
  }

  void close() {
    try {
      pool.shutdown();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** A refused login costs the server a process and a log line, so those back off. */
  static Duration intervalAfter(SQLException failure, Duration previous) {
    return PostgresErrors.isRefusedLogin(failure)
        ? Duration.ofNanos(Doubling.delay(previous.toNanos(), LOGIN_INTERVAL_MAX.toNanos(), 1))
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
    private volatile BooleanSupplier isWanted = () -> true;
    private volatile BooleanSupplier isShutOut = () -> false;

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
          if (lastFailure != null && !isWanted.getAsBoolean()) {
            lastFailure = null;
            throw new SQLException("the pool has shrunk");
          }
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
            interval = isShutOut.getAsBoolean() ? LOGIN_INTERVAL : intervalAfter(e, interval);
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
