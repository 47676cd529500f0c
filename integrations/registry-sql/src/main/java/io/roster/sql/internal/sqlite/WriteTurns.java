package io.roster.sql.internal.sqlite;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes the writers of a SQLite file take turns. SQLite's own lock keeps the data safe, but its
 * waiters sleep while a busy writer takes the lock again and again.
 *
 * <p>A writer waits for the turn while it holds the gate, so the previous writer cannot overtake
 * it. Both are bytes of a lock file. Locks are polled, because a blocking lock has no time limit.
 */
final class WriteTurns implements AutoCloseable {

  private static final int GATE = 0;
  private static final int TURN = 1;
  private static final long POLL_NANOS = 100_000;

  /** After this time a writer ignores the gate, whose holder may be paused. */
  private static final long GATE_NANOS = 200_000_000;

  private final FileChannel channel;
  private volatile boolean isClosed;

  /** A lock, until it is closed. */
  record Turn(FileLock lock) implements AutoCloseable {
    @Override
    public void close() {
      try {
        lock.release();
      } catch (IOException _) {
        // The channel is closed, which has released it.
      }
    }
  }

  WriteTurns(Path file) throws IOException {
    channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** Waits until {@code deadline}, a value of {@link System#nanoTime}. */
  Turn take(long deadline) throws SQLException {
    Optional<Turn> gate = poll(GATE, System.nanoTime() + GATE_NANOS);
    try {
      return poll(TURN, deadline)
          .orElseThrow(
              () ->
                  new SQLException(
                      "another node holds the write lock for too long; its process may be paused"));
    } finally {
      gate.ifPresent(Turn::close);
    }
  }

  private Optional<Turn> poll(int position, long deadline) throws SQLException {
    for (int attempt = 0; !isClosed; attempt++) {
      try {
        FileLock lock = channel.tryLock(position, 1, false);
        if (lock != null) {
          return Optional.of(new Turn(lock));
        }
      } catch (OverlappingFileLockException _) {
        // A writer in this JVM has it.
      } catch (IOException e) {
        throw new SQLException("cannot lock the file", e);
      }
      if (System.nanoTime() - deadline > 0) {
        return Optional.empty();
      }
      LockSupport.parkNanos(attempt < 100 ? POLL_NANOS : 10 * POLL_NANOS);
    }
    throw new SQLException("it is closed");
  }

  /** Ends all waits, and refuses new ones. */
  void refuse() {
    isClosed = true;
  }

  boolean isClosed() {
    return isClosed;
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException _) {
      // Nothing was written to it.
    }
  }
}
