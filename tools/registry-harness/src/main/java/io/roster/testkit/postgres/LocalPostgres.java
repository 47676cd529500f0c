package io.roster.testkit.postgres;

import static java.nio.file.StandardOpenOption.APPEND;

import io.roster.testkit.cluster.ChildProcesses;
import io.roster.testkit.internal.Signals;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
  private static final int WAIT_SECONDS = 120;
  private static final int START_ATTEMPTS_MAX = 50;

  private final Path binaries;
  private final Path folder;
  private final List<String> prefix;
  private final List<String> addresses;
  private final int port = freePort();
  private final String password = UUID.randomUUID().toString();
  private final ChildProcesses children = ChildProcesses.open();
  private @Nullable Process postmaster;

  private LocalPostgres(Path binaries, Path folder, List<String> prefix, List<String> addresses) {
    this.binaries = binaries;
    this.folder = folder;
    this.prefix = List.copyOf(prefix);
    this.addresses = Stream.concat(Stream.of(LOOPBACK), addresses.stream()).distinct().toList();
  }

  /** Returns the problem, or empty if the server's programs are installed. */
  public static Optional<String> missing() {
    return PostgresBinaries.folder().isPresent()
        ? Optional.empty()
        : Optional.of(PostgresBinaries.MISSING);
  }

  /** Starts a server on loopback, and waits until it accepts connections. */
  public static LocalPostgres start() {
    return start(List.of(), List.of());
  }

  /**
   * Starts a server, and waits until it accepts connections.
   *
   * @param prefix a command that executes its arguments in the same process, such as {@code
   *     nsenter}
   * @param addresses where it listens besides loopback
   * @throws IllegalStateException if PostgreSQL is not installed or does not start
   */
  public static LocalPostgres start(List<String> prefix, List<String> addresses) {
    Path binaries =
        PostgresBinaries.folder()
            .orElseThrow(
                () -> new IllegalStateException("install PostgreSQL: " + PostgresBinaries.MISSING));
    try {
      var folder = Files.createTempDirectory("roster-postgres-");
      var server = new LocalPostgres(binaries, folder, prefix, addresses);
      try {
        server.initialize();
        server.restart();
        return server;
      } catch (IOException | RuntimeException e) {
        server.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start PostgreSQL: " + e.getMessage(), e);
    }
  }

  /** Below the ephemeral ports, so that no outgoing connection takes it before a restart. */
  private static int freePort() {
    for (int attempt = 0; attempt < 100; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
      try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (IOException e) {
        // It is in use.
      }
    }
    throw new IllegalStateException("cannot start PostgreSQL: found no free port");
  }

  private void initialize() throws IOException {
    Path passwordFile = Files.writeString(folder.resolve("password"), password);
    if (IS_ROOT) {
      var owner = folder.getFileSystem().getUserPrincipalLookupService();
      Files.setOwner(folder, owner.lookupPrincipalByName(NOBODY));
      Files.setOwner(passwordFile, owner.lookupPrincipalByName(NOBODY));
    }
    Process initdb =
        launch(
            "initdb",
            "--pgdata=data",
            "--username=" + USER,
            "--pwfile=password",
            "--auth=scram-sha-256",
            "--encoding=UTF8",
            "--locale=C",
            "--no-sync");
    if (!exits(initdb, WAIT_SECONDS * 1000) || initdb.exitValue() != 0) {
      throw failure("initdb failed");
    }
    Files.writeString(
        folder.resolve("data/pg_hba.conf"), "host all all all scram-sha-256\n", APPEND);
  }

  /** The JDBC URL on loopback, with the user and the password. */
  public String url() {
    return url(LOOPBACK);
  }

  /** The JDBC URL for one of the server's addresses, with the user and the password. */
  public String url(String address) {
    return "jdbc:postgresql://%s:%d/postgres?user=%s&password=%s"
        .formatted(address, port, USER, password);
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
            launch(
                "postgres",
                "-D",
                "data",
                "--port=" + port,
                "--listen_addresses=" + String.join(",", addresses),
                "--unix_socket_directories=");
        if (becomesReady(postmaster)) {
          return;
        }
      }
      throw failure("postgres exited");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start PostgreSQL: " + e.getMessage(), e);
    }
  }

  /** Reads the status in the pid file, as pg_ctl does. That works across network namespaces. */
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

  private Process launch(String program, String... arguments) throws IOException {
    var command = new ArrayList<>(prefix);
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=65534", "--clear-groups"));
    }
    command.add(binaries.resolve(program).toString());
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()));
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    return children.start(builder);
  }

  private IllegalStateException failure(String what) throws IOException {
    List<String> log = Files.readAllLines(folder.resolve("log"));
    var end = log.subList(Math.max(0, log.size() - 5), log.size());
    return new IllegalStateException(
        "cannot start PostgreSQL: %s: %s".formatted(what, String.join(" ", end)));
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
      if (postmaster != null) {
        // An immediate shutdown. Unlike SIGKILL, it frees the shared memory.
        Signals.send("QUIT", List.of(postmaster.toHandle()));
        var _ = exits(postmaster, 10_000);
        kill();
      }
      if (Files.exists(folder)) {
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
            Files.deleteIfExists(file);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + folder + ": " + e.getMessage(), e);
    }
  }
}
