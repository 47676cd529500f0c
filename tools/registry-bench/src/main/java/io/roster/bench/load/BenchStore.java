package io.roster.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.node.config.internal.StoreUrl;
import java.net.URLEncoder;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The store of a run. */
public final class BenchStore {

  /** Its URL is empty. */
  public static final BenchStore MEMORY = new BenchStore("", false);

  private final String url;
  private final boolean isPostgres;

  /** Throws {@link IllegalArgumentException} if a node would refuse the URL. */
  public BenchStore(String url) {
    this(url, StoreUrl.parse(url) instanceof StoreUrl.Postgres);
  }

  private BenchStore(String url, boolean isPostgres) {
    this.url = url;
    this.isPostgres = isPostgres;
  }

  boolean isMemory() {
    return url.isEmpty();
  }

  public boolean isPostgres() {
    return isPostgres;
  }

  /** The processes of PostgreSQL; empty unless it runs on this machine. */
  public List<ProcessHandle> serverProcesses() throws SQLException {
    if (!isPostgres) {
      return List.of();
    }
    try (var connection = DriverManager.getConnection(url);
        var statement = connection.createStatement();
        var pids =
            statement.executeQuery(
                "SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid()")) {
      var processes = new ArrayList<ProcessHandle>();
      while (pids.next()) {
        ProcessHandle.of(pids.getLong(1))
            .filter(it -> it.info().commandLine().orElse("").contains("postgres"))
            .ifPresent(processes::add);
      }
      return processes;
    }
  }

  /** Creates an empty place for one cluster or peer. */
  public Space newSpace() throws SQLException {
    String name = "roster_bench_" + UUID.randomUUID().toString().substring(0, 8);
    if (!isPostgres()) {
      return new Space(name, url);
    }
    execute(url, "CREATE SCHEMA " + name);
    return new Space(name, with(url, "currentSchema", name));
  }

  /** Sets a parameter of a PostgreSQL URL. The driver uses the last value of a parameter. */
  public static String with(String url, String parameter, String value) {
    return url
        + (url.contains("?") ? "&" : "?")
        + parameter
        + "="
        + URLEncoder.encode(value, UTF_8);
  }

  private static void execute(String url, String sql) throws SQLException {
    try (var connection = DriverManager.getConnection(url);
        var statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      // The driver quotes a URL that it cannot parse, with its password.
      throw new SQLException(String.valueOf(e.getMessage()).replace(url, "the URL"));
    }
  }

  /** A cluster name that was never used. On PostgreSQL, also a schema, which closing drops. */
  public final class Space implements AutoCloseable {

    private final String name;
    private final String ownUrl;

    private Space(String name, String ownUrl) {
      this.name = name;
      this.ownUrl = ownUrl;
    }

    public String cluster() {
      return name.replace('_', '-');
    }

    public String url() {
      return ownUrl;
    }

    public void execute(String sql) throws SQLException {
      BenchStore.execute(ownUrl, sql);
    }

    @Override
    public void close() throws SQLException {
      if (isPostgres()) {
        execute("DROP SCHEMA IF EXISTS " + name + " CASCADE");
      }
    }
  }
}
