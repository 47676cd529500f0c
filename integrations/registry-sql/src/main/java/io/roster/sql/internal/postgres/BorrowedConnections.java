package io.roster.sql.internal.postgres;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.sql.internal.backend.Backend.Access;
import io.roster.sql.internal.backend.Failures;
import io.roster.sql.internal.backend.TimeLimits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Connections of the application's data source. Each call borrows one. Heartbeats keep theirs, so
 * that a busy application cannot make its node look dead.
 */
public final class BorrowedConnections implements Connections {

  private final DataSource source;
  private final TimeLimits limits;
  private final Semaphore shared;
  private final AtomicReference<@Nullable Connection> forHeartbeats = new AtomicReference<>();
  private volatile boolean isClosed;

  public BorrowedConnections(DataSource source, TimeLimits limits, int connectionsMax) {
    shared = new Semaphore(connectionsMax - 1, true);
    this.source = source;
    this.limits = limits;
  }

  /** Asks on another thread, because the data source may wait much longer. */
  public static Connection borrow(DataSource source, Duration wait) throws SQLException {
    var result = new CompletableFuture<Connection>();
    Thread asking =
        Thread.startVirtualThread(
            () -> {
              try {
                Connection connection = source.getConnection();
                if (!result.complete(connection)) {
                  connection.close();
                }
              } catch (SQLException | RuntimeException e) {
                result.completeExceptionally(e);
              }
            });
    try {
      return result.get(wait.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new SQLException(Failures.describe(Objects.requireNonNullElse(e.getCause(), e)));
    } catch (TimeoutException | InterruptedException e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      if (!result.cancel(false) && result.state() == Future.State.SUCCESS) {
        return result.resultNow();
      }
      asking.interrupt();
      throw noConnection(wait);
    }
  }

  private static SQLException noConnection(Duration wait) {
    return new SQLException("the DataSource gave no connection within " + wait.toMillis() + " ms");
  }

  @Override
  public Connection take(Access access) throws SQLException {
    Duration wait = limits.borrow(access);
    if (access == Access.HEARTBEAT) {
      Connection kept = forHeartbeats.getAndSet(null);
      return kept != null ? kept : borrow(source, wait);
    }
    if (!Uninterruptibles.tryAcquireUninterruptibly(shared, wait)) {
      throw noConnection(wait);
    }
    try {
      return borrow(source, wait);
    } catch (SQLException e) {
      shared.release();
      throw e;
    }
  }

  @Override
  public void giveBack(Access access, Connection connection, boolean isBroken) {
    if (access != Access.HEARTBEAT) {
      release(connection);
      shared.release();
    } else if (isBroken || !forHeartbeats.compareAndSet(null, connection)) {
      release(connection);
    } else if (isClosed) {
      close();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    Connection kept = forHeartbeats.getAndSet(null);
    if (kept != null) {
      release(kept);
    }
  }

  private static void release(Connection connection) {
    try {
      connection.close();
    } catch (SQLException _) {
      // It is broken, and the data source drops it.
    }
  }
}
