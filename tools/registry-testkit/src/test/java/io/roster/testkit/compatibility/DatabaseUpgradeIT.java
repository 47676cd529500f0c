package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.roster.testkit.compatibility.bank.BankClient;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replaces the nodes of a cluster on PostgreSQL one by one, while a released client calls. */
@Tag("compatibility")
@Requires(Requirement.POSTGRES)
@Timeout(value = 15, unit = MINUTES)
class DatabaseUpgradeIT {

  private static final List<String> NODES = List.of("a", "b");

  private final Map<String, Lab.Node> nodes = new HashMap<>();

  @Test
  void no_call_fails_in_an_upgrade_with_a_restart_of_an_old_node_and_a_rollback() throws Exception {
    Build release = Build.lastRelease();
    try (var server = LocalPostgres.start();
        var lab = Lab.withBank("database-upgrade")) {
      lab.setOption("roster.store", server.url());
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
