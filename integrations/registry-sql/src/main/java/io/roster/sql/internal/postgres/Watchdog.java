package io.roster.sql.internal.postgres;

import com.google.common.util.concurrent.Uninterruptibles;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * Aborts the connections of calls that take too long. A socket timeout would not end a write that
 * blocks in a network cut.
 *
 * <p>It counts its own ticks instead of reading a clock, so a pause of this JVM fails no call.
 */
final class Watchdog implements AutoCloseable {

  private static final int TICK_MILLIS = 100;

  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);

  static Watchdog start() {
    var watchdog = new Watchdog();
    Thread.ofPlatform().name("roster-store-watchdog").daemon().start(watchdog::run);
    return watchdog;
  }

  private void run() {
    while (!Uninterruptibles.awaitUninterruptibly(closed, Duration.ofMillis(TICK_MILLIS))) {
      watches.forEach(watch -> watch.addMillis(-TICK_MILLIS));
    }
  }

  Watch watch(Connection connection, Duration limit) {
    var watch = new Watch(connection, limit.toMillis());
    watches.add(watch);
    if (isClosed()) {
      watch.abort();
    }
    return watch;
  }

  boolean isClosed() {
    return closed.getCount() == 0;
  }

  /** Aborts all calls. */
  @Override
  public void close() {
    closed.countDown();
    watches.forEach(Watch::abort);
  }

  /** The time limit of one call. */
  final class Watch {

    private final Connection connection;
    private final long limitMillis;
    private long leftMillis;
    private boolean isAborted;

    private Watch(Connection connection, long limitMillis) {
      this.connection = connection;
      this.limitMillis = limitMillis;
      leftMillis = limitMillis;
    }

    /** Gives the call's next request the whole limit. */
    synchronized void renew() {
      leftMillis = limitMillis;
    }

    synchronized void addMillis(long millis) {
      leftMillis += millis;
      if (leftMillis < 0) {
        abort();
      }
    }

    private synchronized void abort() {
      if (watches.remove(this)) {
        isAborted = true;
        try {
          // Closing a TLS socket can block.
          connection.abort(task -> Thread.ofPlatform().daemon().start(task));
        } catch (SQLException _) {
          // It is closed already.
        }
      }
    }

    /** Ends the watch. Returns whether the connection was aborted. */
    synchronized boolean end() {
      watches.remove(this);
      return isAborted;
    }
  }
}
