package io.roster.testkit.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.roster.testkit.compatibility.bank.BankClient;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the nodes of a cluster on a database one by one, while a released client calls. */
@Tag("compatibility")
@Requires(Requirement.POSTGRES)
@Timeout(value = 15, unit = MINUTES)
class DatabaseUpgradeIT {

  private static final List<String> NODES = List.of("a", "b");

  private final Map<String, Lab.Node> nodes = new HashMap<>();

  @Test
  void no_call_fails_in_an_upgrade_with_a_restart_of_an_old_node_and_a_rollback() throws Exception {
    try (var server = LocalPostgres.start()) {
      upgradeAndRollBack(server.url());
    }
  }

  /** The first new node migrates the tables while the old node serves. */
  @Test
  @Tag("slow")
  void no_call_fails_if_postgresql_has_schema_2() throws Exception {
    try (var server = LocalPostgres.start()) {
      execute(server.url(), new String(ofRelease2("postgresql.sql.gz"), UTF_8));
      upgradeFromSchema2(server.url());
    }
  }

  @Test
  @Tag("slow")
  void no_call_fails_if_sqlite_has_schema_2(@TempDir Path folder) throws Exception {
    upgradeFromSchema2(
        "jdbc:sqlite:" + Files.write(folder.resolve("bank.db"), ofRelease2("sqlite.db.gz")));
  }

  private void upgradeFromSchema2(String store) throws Exception {
    // The recorded cluster has other workers, and the addresses of its own nodes.
    execute(store, "UPDATE roster_clusters SET name = 'recorded'");

    upgradeAndRollBack(store);

    execute(store, "DELETE FROM roster_patches"); // Only schema 3 has this table.
  }

  private static byte[] ofRelease2(String name) throws IOException {
    var file = Path.of("../registry-cluster-tests/src/test/resources/released-data/da538fa2", name);
    try (var in = new GZIPInputStream(Files.newInputStream(file))) {
      return in.readAllBytes();
    }
  }

  private static void execute(String store, String sql) throws SQLException {
    try (var connection = DriverManager.getConnection(store);
        var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private void upgradeAndRollBack(String store) throws Exception {
    Build release = Build.lastRelease();
    try (var lab = Lab.withBank("database-upgrade")) {
      lab.setOption("roster.store", store);
      for (var name : NODES) {
        start(lab, release, name);
      }
      var _ = node("a").admin().send("POST /workers/head?type=office", "\"head\"");
      node("a").admin().json("GET /names/head", "");
      var addresses = lab.linkAddresses(NODES);
      var client = lab.run(release, BankClient.class, List.of(addresses));
      awaitRounds(client);

      replace(lab, Build.current(), List.of("a"), client);
      replace(lab, release, List.of("b"), client);
      replace(lab, Build.current(), List.of("b"), client);
      replace(lab, release, NODES, client);
    }
  }

  private void replace(Lab lab, Build build, List<String> names, Jvm client) throws Exception {
    for (var name : names) {
      node(name).jvm().stop();
      start(lab, build, name);
      node(name)
          .admin()
          .awaitRows(
              "/workers",
              rows -> rows.stream().anyMatch(it -> it.get("node").getAsString().equals(name)));
      awaitRounds(client);
    }
  }

  private void start(Lab lab, Build build, String name) throws IOException {
    nodes.put(name, lab.node(build, name, nodes.keySet().toArray(String[]::new)));
    node(name).awaitReady();
    node(name).admin().awaitRows("/nodes", others -> others.size() == nodes.size() - 1);
  }

  private Lab.Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  /** Waits for two more rounds of each account: the first may have begun before this call. */
  private static void awaitRounds(Jvm client) throws IOException {
    int before = client.lines().size();
    Lab.patiently("further rounds in " + client.out())
        .failFast("the client has failed, see " + client.log(), () -> !client.process().isAlive())
        .until(
            () -> client.lines().stream().skip(before).toList(),
            rounds ->
                BankClient.ACCOUNTS.stream()
                    .allMatch(id -> Collections.frequency(rounds, id) >= 2));
  }
}
