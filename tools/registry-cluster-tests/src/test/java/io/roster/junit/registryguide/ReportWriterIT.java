package io.roster.junit.registryguide;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of {@code docs/registry/java-client.md}. */
class ReportWriterIT {

  @Test
  void it_stores_the_services_and_shuts_out_earlier_holders(@TempDir Path folder) throws Exception {
    String url = "jdbc:sqlite:" + folder.resolve("reports.db");
    try (var node = RosterNode.start(NodeOptions.loopback("a").withClientOwns("reports/"));
        var lease = node.lease(Duration.ofHours(1));
        var database = DriverManager.getConnection(url)) {
      assertThat(lease.register("services/web", Map.of())).isTrue();
      long earlier = lease.lock("reports/services", Duration.ofMinutes(1)).orElseThrow();
      lease.unlock("reports/services");

      ReportWriter.main(new String[] {"127.0.0.1:" + node.linkAddress().getPort(), url});

      assertThat(ReportWriter.store(database, earlier, "stale")).isFalse();
      try (var query = database.createStatement();
          var row = query.executeQuery("SELECT body FROM reports")) {
        assertThat(row.next()).isTrue();
        assertThat(row.getString(1)).isEqualTo("[services/web]");
      }
    }
  }

  @Test
  void a_client_connects_with_the_secret_in_a_file(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("client.secret"), "the secret of the clients\n");
    var security =
        ClusterSecurity.of(new Secret("the secret of the nodes"))
            .withClientSecret(new Secret("the secret of the clients"));
    var options = NodeOptions.loopback("a").withCluster("shop").withSecurity(security);
    try (var node = RosterNode.start(options);
        var client = connect("127.0.0.1:" + node.linkAddress().getPort(), file)) {
      assertThat(client.node()).contains(node.id());
    }
  }

  // @start region=secret
  static RosterClient connect(String addresses, Path clientSecretFile) throws IOException {
    String clientSecret = Files.readString(clientSecretFile).strip();
    return RosterClient.builder("shop", clientSecret)
        .addresses(addresses) // such as "10.0.0.7:7101,10.0.0.8:7101"
        .label("reports")
        .connect();
  }
  // @end
}
