package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.compatibility.bank.BankClient;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replaces the nodes of a cluster on PostgreSQL one by one, while a released client calls. */
@Tag("compatibility")
@Requires(Requirement.POSTGRES)
@Timeout(value = 15, unit = MINUTES)
class DatabaseUpgradeIT {

  private static final List<String> NODES = List.of("a", "b");

  private final Map<String, Lab.Node> nodes = new HashMap<>();

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithLeases")
  void no_call_fails_in_an_upgrade_with_a_restart_of_an_old_node_and_a_rollback(Build release)
      throws Exception {
    upgradeAndRollBack(release, _ -> {});
  }

  @Test
  @Tag("slow")
  void an_upgrade_from_schema_2_cannot_be_finished_beside_an_old_node() throws Exception {
    upgradeAndRollBack(
        Build.secondRelease(),
        upgraded -> {
          assertThat(upgraded.json("GET /doctor", "").toString()).contains("roster finish-upgrade");
          assertThat(upgraded.send("POST /finish-upgrade", "").body()).contains("got: [b]");
        });
  }

  /** {@code halfway} gets the new node, while the other one is old. */
  private void upgradeAndRollBack(Build release, ThrowingConsumer<AdminPort> halfway)
      throws Exception {
    try (var server = LocalPostgres.start();
        var lab = Lab.withBank("database-upgrade")) {
      lab.setOption("roster.store", server.url());
      for (var name : NODES) {
        start(lab, release, name);
      }
      var _ = node("a").admin().send("POST /workers/head?type=office", "\"head\"");
      node("a").admin().json("GET /names/head", "");
      var addresses = String.join(",", NODES.stream().map(lab::linkAddress).toList());
      var client = lab.run(release, BankClient.class, List.of(addresses));
      awaitRounds(client);

      replace(lab, Build.current(), List.of("a"), client);
      halfway.accept(node("a").admin());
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
