package io.roster.junit.registryguide;

import io.roster.net.client.Lease;
import io.roster.net.client.LiveNames;
import io.roster.net.client.NameEntry;
import io.roster.net.client.RosterClient;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

// @start region=program
/** Arguments: the addresses of the nodes, and a JDBC URL. */
public final class ReportWriter {

  public static void main(String[] args) throws InterruptedException, SQLException {
    try (RosterClient client = RosterClient.connect(args[0]);
        LiveNames services = client.follow("services/");
        Lease lease = client.lease(Duration.ofSeconds(15));
        Connection database = DriverManager.getConnection(args[1])) {
      createTable(database);
      if (!services.awaitCurrent(Duration.ofSeconds(30))) {
        throw new IllegalStateException("no node has sent the names");
      }

      OptionalLong token = lease.lock("reports/services", Duration.ofMinutes(1));
      if (token.isEmpty()) {
        System.out.println("another program has held the lock for a minute");
        return;
      }
      List<String> names = services.entries().stream().map(NameEntry::name).toList();
      if (store(database, token.getAsLong(), names.toString())) {
        System.out.println("stored " + names + " with token " + token.getAsLong());
      } else {
        System.out.println("refused: a later holder of the lock has written the report");
      }
    } // Closing the lease releases the lock.
  }

  static void createTable(Connection database) throws SQLException {
    try (Statement create = database.createStatement()) {
      create.execute(
          "CREATE TABLE IF NOT EXISTS reports"
              + " (id TEXT PRIMARY KEY, token BIGINT NOT NULL, body TEXT NOT NULL)");
    }
  }

  /** Returns false, and changes nothing, if the row has a higher token. */
  static boolean store(Connection database, long token, String body) throws SQLException {
    String sql =
        """
        INSERT INTO reports (id, token, body) VALUES ('services', ?, ?)
        ON CONFLICT (id) DO UPDATE SET token = excluded.token, body = excluded.body
        WHERE reports.token <= excluded.token
        """;
    try (PreparedStatement write = database.prepareStatement(sql)) {
      write.setLong(1, token);
      write.setString(2, body);
      return write.executeUpdate() == 1;
    }
  }
}
// @end
