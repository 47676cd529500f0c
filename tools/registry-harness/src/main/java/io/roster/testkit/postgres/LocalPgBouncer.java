package io.roster.testkit.postgres;

import io.roster.testkit.cluster.ChildProcesses;
import io.roster.testkit.internal.FreePorts;
import io.roster.testkit.internal.SearchPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** PgBouncer in transaction mode. All its clients share one connection to the server. */
public final class LocalPgBouncer implements AutoCloseable {

  private final ChildProcesses children = ChildProcesses.open();
  private final int port = FreePorts.any();

  private LocalPgBouncer() {}

  /** Returns the problem, or empty if it is installed. */
  public static Optional<String> missing() {
    return program().isPresent()
        ? Optional.empty()
        : Optional.of("pgbouncer is not on the PATH or in /usr/sbin");
  }

  private static Optional<Path> program() {
    return SearchPath.find("pgbouncer", "/usr/sbin").findFirst();
  }

  /** Starts it with its files in {@code folder}. It accepts connections a moment later. */
  public static LocalPgBouncer start(LocalPostgres server, Path folder) throws IOException {
    var pooler = new LocalPgBouncer();
    String config =
        """
      [databases]
      postgres = host=127.0.0.1 port=%s user=%s password=%s
      [pgbouncer]
      listen_addr = 127.0.0.1
      listen_port = %s
      unix_socket_dir =
      auth_type = any
      pool_mode = transaction
      default_pool_size = 1
      """
                .formatted(server.port(), server.user(), server.password(), pooler.port)
            + (LocalPostgres.IS_ROOT ? "user = nobody\n" : "");
    Path file = Files.writeString(folder.resolve("pgbouncer.ini"), config);
    pooler.children.start(
        new ProcessBuilder(program().orElseThrow().toString(), file.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("pgbouncer.log").toFile()));
    return pooler;
  }

  public String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=any&prepareThreshold=0";
  }

  @Override
  public void close() {
    children.close();
  }
}
