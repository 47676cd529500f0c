package io.roster.testkit.postgres;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.util.Objects.requireNonNull;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.testkit.cluster.ChildProcesses;
import io.roster.testkit.internal.FreePorts;
import io.roster.testkit.internal.Signals;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A PostgreSQL server with default settings in a temporary folder. It has one superuser, who needs
 * a password. It does not outlive this JVM. Thread-safe.
 *
 * <p>PostgreSQL refuses to run as root, so root runs it as {@code nobody}.
 */
public final class LocalPostgres implements AutoCloseable {

  private static final String LOOPBACK = "127.0.0.1";
  private static final String USER = "roster";
  private static final String NOBODY = "nobody";
  static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
  private static final int WAIT_SECONDS = 120;
  private static final int START_ATTEMPTS_MAX = 50;

  private final Path binaries;
  private final Path folder;
  private final int port = FreePorts.any();
  private final String password;
  private final ChildProcesses children = ChildProcesses.open();
  private volatile @Nullable Process postmaster;

  private LocalPostgres(Path binaries, Path folder, String password) {
    this.password = password;
    this.binaries = binaries;
    this.folder = folder;
  }

  /** Returns the problem, or empty if the server's programs are installed. */
  public static Optional<String> missing() {
    return PostgresBinaries.folder().isPresent()
        ? Optional.empty()
        : Optional.of(PostgresBinaries.MISSING);
  }

  /**
   * Starts a server on loopback, and waits until it accepts connections.
   *
   * @throws IllegalStateException if PostgreSQL is not installed or does not start
   */
  public static LocalPostgres start() {
    return launch(null);
  }

  private static LocalPostgres launch(@Nullable LocalPostgres primary) {
    String password = primary == null ? UUID.randomUUID().toString() : primary.password;
    Path binaries =
        PostgresBinaries.folder()
            .orElseThrow(
                () -> new IllegalStateException("install PostgreSQL: " + PostgresBinaries.MISSING));
    try {
      var folder = Files.createTempDirectory("roster-postgres-");
      var server = new LocalPostgres(binaries, folder, password);
      try {
        handOver(folder);
        if (primary == null) {
          server.initialize();
          server.restart();
        } else {
          server.follow(primary);
        }
        return server;
      } catch (IOException | RuntimeException e) {
        server.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start PostgreSQL: " + e.getMessage(), e);
    }
  }

  private static void handOver(Path file) throws IOException {
    if (IS_ROOT) {
      var users = file.getFileSystem().getUserPrincipalLookupService();
      Files.setOwner(file, users.lookupPrincipalByName(NOBODY));
    }
  }

  private void initialize() throws IOException {
    handOver(Files.writeString(folder.resolve("password"), password));
    run(
        "initdb",
        "--pgdata=data",
        "--username=" + USER,
        "--pwfile=password",
        "--auth=scram-sha-256",
        "--encoding=UTF8",
        "--locale=C",
        "--no-sync");
    Files.writeString(
        folder.resolve("data/pg_hba.conf"), "host all all all scram-sha-256\n", APPEND);
  }

  /** Starts an asynchronous standby with the same login, and waits until it streams. */
  public LocalPostgres startStandby() {
    return launch(this);
  }

  /** Discards this server's data, and starts it as an asynchronous standby on the same port. */
  public synchronized void follow(LocalPostgres primary) {
    stop();
    delete(folder.resolve("data"));
    primary.set("wal_keep_size", "1GB");
    run(
        "pg_basebackup",
        "--port=" + primary.port,
        "--pgdata=data",
        "--checkpoint=fast",
        "--write-recovery-conf",
        "--no-sync");
    restart();
    set("wal_retrieve_retry_interval", "100ms");
    set("synchronous_standby_names", "");
    primary.awaitStandby(this, "state = 'streaming'");
  }

  /** Makes the commits of this server wait for {@code standby}. */
  public void replicateSynchronouslyTo(LocalPostgres standby) {
    set("synchronous_standby_names", standby.name());
    awaitStandby(standby, "sync_state = 'sync'");
    // The checkpointer tells the backends whether to wait, once it has read the setting.
    sql("CHECKPOINT");
    awaitReplayOn(standby);
  }

  /** Waits until {@code standby} shows all that this server has flushed. */
  public void awaitReplayOn(LocalPostgres standby) {
    String position = sql("SELECT pg_current_wal_flush_lsn()");
    standby.await("SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position));
  }

  /**
   * Disconnects this standby from its primary. It still serves reads, and unlike a {@linkplain
   * #pause paused} one, it has no later commits in a socket buffer. Closing the result reconnects
   * it.
   */
  public Closeable stall() {
    String source = sql("SHOW primary_conninfo");
    set("primary_conninfo", "");
    await("SELECT count(*) = 0 FROM pg_stat_wal_receiver");
    return () -> set("primary_conninfo", source);
  }

  /** Makes this standby a primary, and waits until it accepts writes. */
  public void promote() {
    sql("SELECT pg_promote(wait => false)");
    await("SELECT NOT pg_is_in_recovery()");
  }

  /** Changes a setting of the server that needs no restart. */
  public void set(String setting, String value) {
    sql("ALTER SYSTEM SET %s = $$%s$$".formatted(setting, value));
    sql("SELECT pg_reload_conf()");
  }

  /** Runs a statement as the superuser, and returns its rows as lines. */
  public String sql(String statement) {
    return run("psql", "--no-psqlrc", "--no-align", "--tuples-only", "--command=" + statement);
  }

  /** Repeats a query until it returns true. */
  public void await(String query) {
    long begun = System.nanoTime();
    while (!sql(query).equals("t")) {
      if (exits(requireNonNull(postmaster), 50)
          || System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(WAIT_SECONDS)) {
        throw failure("waited in vain for " + query);
      }
    }
  }

  private void awaitStandby(LocalPostgres standby, String condition) {
    await(
        "SELECT count(*) > 0 FROM pg_stat_replication WHERE application_name = '%s' AND %s"
            .formatted(standby.name(), condition));
  }

  private String name() {
    return "server" + port;
  }

  /**
   * Runs a program such as {@code pg_dump} with this server's login and in its folder, and returns
   * the output.
   */
  public String run(String program, String... arguments) {
    try {
      Path output = Files.createTempFile(folder, program, ".out");
      ProcessBuilder builder = command(program, arguments).redirectOutput(output.toFile());
      Map<String, String> environment = builder.environment();
      environment.put("PGHOST", LOOPBACK);
      environment.put("PGPORT", Integer.toString(port));
      environment.put("PGDATABASE", "postgres");
      environment.put("PGUSER", USER);
      environment.put("PGPASSWORD", password);
      Process process = children.start(builder);
      if (!exits(process, WAIT_SECONDS * 1000) || process.exitValue() != 0) {
        throw failure(program + " failed");
      }
      return Files.readString(output).strip();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + program + ": " + e.getMessage(), e);
    }
  }

  /** The JDBC URL on loopback, with the user and the password. */
  public String url() {
    return url(LOOPBACK);
  }

  /** The JDBC URL for an address that leads to the server, with the user and the password. */
  public String url(String address) {
    return "jdbc:postgresql://%s:%d/postgres?user=%s&password=%s"
        .formatted(address, port, USER, password);
  }

  /** Like {@link #url(String)}, for whichever of the two servers is the primary. */
  public String url(String address, LocalPostgres other) {
    return url("%s:%d,%s".formatted(address, other.port, address));
  }

  public int port() {
    return port;
  }

  public String user() {
    return USER;
  }

  public String password() {
    return password;
  }

  /** The postmaster, while it runs. Its children are the other processes of the server. */
  public synchronized Optional<ProcessHandle> process() {
    return Optional.ofNullable(postmaster).map(Process::toHandle);
  }

  /** Sends SIGSTOP to the postmaster and its children. Closing the result resumes them. */
  public synchronized Closeable pause() {
    var stopped = Signals.stopWithChildren(process().orElseThrow());
    return () -> Signals.send("CONT", stopped.reversed());
  }

  /** Sends SIGKILL to the postmaster and its children. Does nothing if it is not running. */
  public synchronized void kill() {
    if (postmaster != null) {
      // A backend that survived could block the restart.
      Signals.stopWithChildren(postmaster.toHandle()).forEach(ProcessHandle::destroyForcibly);
      var _ = exits(postmaster, WAIT_SECONDS * 1000);
      postmaster = null;
    }
  }

  /** Kills the server if it runs, starts it on the same port, and waits for its recovery. */
  public synchronized void restart() {
    kill();
    try {
      // A start fails while a process of the killed server is still exiting.
      for (int attempt = 0; attempt < START_ATTEMPTS_MAX; attempt++) {
        postmaster =
            children.start(
                command(
                    "postgres",
                    "-D",
                    "data",
                    "--port=" + port,
                    "--listen_addresses=" + LOOPBACK,
                    "--cluster_name=" + name(),
                    "--unix_socket_directories="));
        if (becomesReady(postmaster)) {
          return;
        }
      }
      throw failure("postgres exited");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start PostgreSQL: " + e.getMessage(), e);
    }
  }

  /** Reads the status in the pid file, as pg_ctl does. */
  private boolean becomesReady(Process server) throws IOException {
    long begun = System.nanoTime();
    while (!exits(server, 10)) {
      try {
        List<String> lines = Files.readAllLines(folder.resolve("data/postmaster.pid"));
        if (lines.size() >= 8
            && lines.getFirst().equals(Long.toString(server.pid()))
            && lines.get(7).startsWith("ready")) {
          return true;
        }
      } catch (NoSuchFileException e) {
        // It has not been written yet.
      }
      if (System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(WAIT_SECONDS)) {
        throw failure("postgres was not ready after " + WAIT_SECONDS + " s");
      }
    }
    return false;
  }

  private ProcessBuilder command(String program, String... arguments) {
    var command = new ArrayList<String>();
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=65534", "--clear-groups"));
    }
    command.add(binaries.resolve(program).toString());
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).directory(folder.toFile());
    var log = ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    return builder.redirectOutput(log).redirectError(log);
  }

  private IllegalStateException failure(String what) {
    try {
      List<String> log = Files.readAllLines(folder.resolve("log"));
      var end = log.subList(Math.max(0, log.size() - 5), log.size());
      return new IllegalStateException("PostgreSQL: %s: %s".formatted(what, String.join(" ", end)));
    } catch (IOException e) {
      return new IllegalStateException("PostgreSQL: " + what, e);
    }
  }

  private static boolean exits(Process process, int millis) {
    try {
      return process.waitFor(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for PostgreSQL", e);
    }
  }

  /** Stops the server and deletes its folder. */
  @Override
  public synchronized void close() {
    try (children) {
      stop();
      delete(folder);
    }
  }

  private void stop() {
    if (postmaster != null) {
      // An immediate shutdown. Unlike SIGKILL, it frees the shared memory.
      Signals.send("QUIT", List.of(postmaster.toHandle()));
      var _ = exits(postmaster, 10_000);
      kill();
    }
  }

  private static void delete(Path folder) {
    try {
      if (Files.exists(folder)) {
        MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + folder + ": " + e.getMessage(), e);
    }
  }
}
