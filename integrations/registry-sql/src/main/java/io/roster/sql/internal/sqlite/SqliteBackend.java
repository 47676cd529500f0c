package io.roster.sql.internal.sqlite;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.net.internal.PrivateFiles;
import io.roster.node.config.internal.StoreUrl;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.Failures;
import io.roster.sql.internal.backend.Schemas;
import io.roster.sql.internal.backend.TimeLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteOpenMode;

/**
 * A SQLite file in WAL mode, which several nodes on one machine can share. A node has one
 * connection for each kind of access, and each call is one transaction.
 */
public final class SqliteBackend implements Backend {

  private final Path file;
  private final String location;
  private final WriteTurns turns;
  private final TimeLimits limits;
  private final Map<Access, Lane> lanes = Maps.toMap(List.of(Access.values()), _ -> new Lane());

  /** A connection, which is opened when it is needed and closed after any failure. */
  private static final class Lane {
    final ReentrantLock lock = new ReentrantLock(true);
    @Nullable SqliteSession session;

    void disconnect() {
      if (session != null) {
        session.close();
        session = null;
      }
    }
  }

  private SqliteBackend(Path file, String location, WriteTurns turns, TimeLimits limits) {
    this.file = file;
    this.location = location;
    this.turns = turns;
    this.limits = limits;
  }

  public static SqliteBackend open(Path file, TimeLimits limits) throws StoreException {
    String location = new StoreUrl.Sqlite(file).location();
    checkPath(file);
    SqliteBackend backend;
    try {
      // SQLite gives its own further files the permissions of this one.
      PrivateFiles.createIfAbsent(file);
      Path turns = Path.of((Files.exists(file) ? file.toRealPath() : file) + "-turns");
      PrivateFiles.createIfAbsent(turns);
      backend = new SqliteBackend(file, location, new WriteTurns(turns), limits);
    } catch (IOException e) {
      throw Failures.notSent(location, "cannot write in its folder: " + e);
    }
    try {
      backend.prepare();
      return backend;
    } catch (SQLException e) {
      backend.close();
      throw Failures.notSent(location, Failures.describe(e));
    }
  }

  /** Does not touch the file. */
  public static void checkPath(Path file) throws StoreException {
    String location = new StoreUrl.Sqlite(file).location();
    if (Files.isDirectory(file)) {
      throw Failures.notSent(location, "expected a file, got: a folder");
    }
    if (!Files.isDirectory(Objects.requireNonNull(file.getParent()))) {
      throw Failures.notSent(location, "the folder " + file.getParent() + " does not exist");
    }
  }

  /** The file of an application's connection. */
  public static Path fileOf(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT file FROM pragma_database_list")) {
      if (!row.next() || row.getString(1).isEmpty()) {
        throw new SQLException("expected a SQLite file, got: a database in memory");
      }
      return Path.of(row.getString(1));
    }
  }

  private void prepare() throws SQLException {
    var config = new SQLiteConfig();
    config.setBusyTimeout((int) limits.timeout().toMillis());
    // Loading the native library takes long, so it happens before the turn.
    try (Connection connection = config.createConnection(StoreUrl.SQLITE + file);
        var _ = turns.take(System.nanoTime() + limits.atStart(15).toNanos());
        Statement statement = connection.createStatement()) {
      String library = text(statement, "SELECT sqlite_version()");
      if (Runtime.Version.parse(library.replaceFirst("(\\.0)+$", ""))
              .compareTo(Runtime.Version.parse("3.51.3"))
          < 0) {
        throw new SQLException(
            "expected sqlite-jdbc 3.51.3 or newer, got: "
                + library
                + ", which can corrupt a shared file");
      }
      if (!text(statement, "PRAGMA journal_mode = WAL").equals("wal")) {
        throw new SQLException("expected a local file system that supports SQLite's WAL mode");
      }
      statement.execute("BEGIN IMMEDIATE");
      int version = version(statement);
      if (version < Schemas.VERSION) {
        statement.executeUpdate(Schemas.sqliteAfter(version));
      }
      statement.execute("COMMIT");
    }
  }

  private static int version(Statement statement) throws SQLException {
    if (text(statement, "SELECT 1 FROM sqlite_schema WHERE name = 'roster_schema'").isEmpty()) {
      return 0;
    }
    // A database can be marked as version 1 and have the layout of version 2 already.
    statement.executeUpdate(
        "INSERT OR IGNORE INTO roster_schema (version) SELECT 2 FROM sqlite_schema"
            + " WHERE name = 'roster_labels'");
    return Schemas.requireUsable(
        Schemas.SQLITE_VERSIONS, sql -> Integer.parseInt(text(statement, sql)));
  }

  private static String text(Statement statement, String query) throws SQLException {
    try (ResultSet row = statement.executeQuery(query)) {
      return row.next() ? row.getString(1) : "";
    }
  }

  @Override
  public <T> T call(Access access, Work<T> work) throws StoreException {
    Duration wait = limits.reply(access);
    long deadline = System.nanoTime() + wait.toNanos();
    Lane lane = Objects.requireNonNull(lanes.get(access));
    if (!Uninterruptibles.tryLockUninterruptibly(lane.lock, wait)) {
      throw Failures.notSent(location, "earlier calls did not finish in time");
    }
    try {
      if (turns.isClosed()) {
        throw new SQLException("it is closed");
      }
      if (lane.session == null) {
        lane.session = new SqliteSession(connect(access, wait));
      }
      if (access == Access.READ) {
        return transact(lane, "BEGIN", work);
      }
      try (var _ = turns.take(deadline)) {
        return transact(lane, "BEGIN IMMEDIATE", work);
      }
    } catch (SQLException e) {
      throw Failures.notSent(location, Failures.describe(e));
    } finally {
      lane.lock.unlock();
    }
  }

  private Connection connect(Access access, Duration wait) throws SQLException {
    var config = new SQLiteConfig();
    config.resetOpenMode(SQLiteOpenMode.CREATE);
    config.setBusyTimeout((int) wait.toMillis());
    config.setGetGeneratedKeys(false);
    config.setJournalSizeLimit(64 << 20);
    // On macOS, a plain fsync leaves the data in the disk's cache.
    config.enableFullSync(true);
    // A heartbeat need not be durable.
    config.setSynchronous(
        access == Access.HEARTBEAT
            ? SQLiteConfig.SynchronousMode.NORMAL
            : SQLiteConfig.SynchronousMode.FULL);
    return config.createConnection(StoreUrl.SQLITE + file);
  }

  private <T> T transact(Lane lane, String begin, Work<T> work) throws StoreException {
    SqliteSession session = Objects.requireNonNull(lane.session);
    boolean isCommitted = false;
    try {
      session.update(begin);
      session.checkSchema();
      T result = work.run(session);
      session.update("COMMIT");
      isCommitted = true;
      return result;
    } catch (SQLException e) {
      throw Failures.sent(location, Failures.describe(e), e);
    } finally {
      if (!isCommitted) {
        // This rolls back.
        lane.disconnect();
      }
    }
  }

  @Override
  public boolean isRefusal(SQLException failure) {
    return failure.getErrorCode() == SQLiteErrorCode.SQLITE_TOOBIG.code
        || failure.getErrorCode() == SQLiteErrorCode.SQLITE_CONSTRAINT.code;
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public List<String> warnings() {
    try {
      String type = Files.getFileStore(file).type();
      if (type.matches("tmpfs|ramfs")) {
        return List.of("the file is on " + type + ": a restart of the machine loses it");
      }
      return type.matches("nfs.*|cifs|smb.*")
          ? List.of("the file is on " + type + ": nodes on a second machine would corrupt it")
          : List.of();
    } catch (IOException _) {
      return List.of();
    }
  }

  @Override
  public void close() {
    turns.refuse();
    for (Lane lane : lanes.values()) {
      lane.lock.lock();
      try {
        lane.disconnect();
      } finally {
        lane.lock.unlock();
      }
    }
    turns.close();
  }
}
