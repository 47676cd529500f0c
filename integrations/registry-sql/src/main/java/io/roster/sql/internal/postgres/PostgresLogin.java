package io.roster.sql.internal.postgres;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.StoreUrl;
import io.roster.sql.internal.backend.TimeLimits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** Opens connections for a URL. The driver logs URLs, so credentials are passed beside it. */
public final class PostgresLogin {

  private static final int ATTEMPTS_WHILE_FULL = 20;

  private final String url;
  private final TimeLimits limits;
  private final Properties properties = new Properties();
  private final Optional<PasswordFile> passwordFile;

  public PostgresLogin(StoreUrl.Postgres url, NodeOptions options, ReasonLog reasons) {
    this.url = url.location() + url.parameters();
    limits = new TimeLimits(options.storeTimeout());
    passwordFile = options.storePasswordFile().map(file -> new PasswordFile(file, reasons));
    properties.putAll(url.credentials());
    if (!options.storeUser().isEmpty()) {
      properties.setProperty("user", options.storeUser());
    }
    if (!options.storePassword().isEmpty()) {
      properties.setProperty("password", options.storePassword());
    }
    // These are defaults. Parameters of the URL override them.
    properties.setProperty("ApplicationName", "roster");
    properties.setProperty("targetServerType", url.location().contains(",") ? "primary" : "any");
    // Otherwise the messages of exceptions can quote states.
    properties.setProperty("logServerErrorDetail", "false");
    // With the driver's 8 kB, a batch takes many system calls, and each wakes the server.
    properties.setProperty("maxSendBufferSize", "131072");
  }

  /**
   * For the start of a node, where a failure is final. Other nodes may soon close their spare
   * connections.
   */
  public Connection connectPatiently() throws SQLException {
    var timeouts =
        Map.of(
            "connectTimeout",
            seconds(limits.atStart(5)),
            "socketTimeout",
            seconds(limits.atStart(10)));
    for (int attempt = 1; ; attempt++) {
      try {
        return connect(timeouts);
      } catch (SQLException e) {
        if (attempt == ATTEMPTS_WHILE_FULL
            || !PostgresErrors.has(e, PostgresErrors.TOO_MANY_CONNECTIONS)) {
          throw e;
        }
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500));
      }
    }
  }

  /** For a pool, which tries again. */
  Connection connectPromptly() throws SQLException {
    Connection connection =
        connect(
            Map.of(
                "targetServerType",
                "primary",
                "socketFactory",
                PromptSockets.class.getName(),
                "socketTimeout",
                seconds(limits.timeout()),
                PromptSockets.CONNECT_MILLIS,
                Long.toString(limits.connect().toMillis())));
    // From here on, each call has its own time limit.
    connection.setNetworkTimeout(Runnable::run, 0);
    return connection;
  }

  private static String seconds(Duration time) {
    return Long.toString(time.toSeconds());
  }

  /** Keeps a password until another works, because the file can change before the server. */
  private Connection connect(Map<String, String> more) throws SQLException {
    var all = new Properties();
    all.putAll(properties);
    all.putAll(more);
    try {
      return logIn(all);
    } catch (SQLException e) {
      // Any failure can hide a refusal, because the driver reports only that of the last host.
      String rotated =
          passwordFile
              .flatMap(PasswordFile::read)
              .filter(password -> !password.equals(all.getProperty("password")))
              .orElseThrow(() -> e);
      all.setProperty("password", rotated);
      Connection connection = logIn(all);
      properties.setProperty("password", rotated);
      return connection;
    }
  }

  private Connection logIn(Properties all) throws SQLException {
    Connection connection = new org.postgresql.Driver().connect(url, all);
    if (connection == null) {
      throw new SQLException("the driver does not accept the URL");
    }
    return connection;
  }
}
