package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.common.internal.SourceCommit;
import io.roster.testkit.compatibility.service.ServiceClient;
import io.roster.testkit.compatibility.subscription.LeaseHolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades three nodes without voters under released clients. {@link VoterUpgradeIT} has voters.
 */
@Tag("compatibility")
@Tag("slow")
@Timeout(value = 15, unit = MINUTES)
class LeaseUpgradeIT {

  private static final List<String> NODES = List.of("a", "b", "c");

  private final Build release = Build.lastRelease();
  private final Map<String, Lab.Node> nodes = new HashMap<>();
  private final List<Jvm> clients = new ArrayList<>();

  @Test
  void the_clients_keep_all_in_an_upgrade_and_a_rollback_without_a_quorum() throws Exception {
    try (var lab = Lab.withServices("lease-upgrade")) {
      startAll(lab);

      replaceAll(lab, Build.current());
      node("a").admin().json("POST /finish-upgrade", "");

      // Only renewals by new nodes can keep the lease for so long.
      whileRunning("a time to live").during(LeaseHolder.TIME_TO_LIVE).until(() -> true);
      replaceAll(lab, release);
      check("resign");
    }
  }

  @Test
  void the_clients_keep_all_while_an_upgrade_turns_the_quorum_on_and_is_rolled_back()
      throws Exception {
    try (var lab = Lab.withServices("quorum-on")) {
      startAll(lab);
      lab.setOption("roster.quorum.voters", NODES);

      for (var name : NODES) {
        node(name).jvm().stop();
        start(lab, Build.current(), name);
        awaitRoute(name, name.equals("a") ? "GET /names/services%2Fbilling" : "GET /health/ready");
        check("voter-" + name);
      }

      replaceAll(lab, release);
      check("resign");
    }
  }

  /** Also waits for the port, because a node without the quorum prints no ready line. */
  private void awaitRoute(String name, String request) {
    Lab.patiently(request)
        .ignoreExceptions()
        .until(() -> node(name).admin().send(request, "").statusCode() == 200);
  }

  private Lab.Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private void startAll(Lab lab) throws IOException {
    lab.setOption("roster.cluster.client-owns", List.of("services/", "shop/"));
    for (var name : NODES) {
      start(lab, release, name);
    }
    awaitCluster();
    var addresses = List.of(lab.linkAddresses(NODES));
    clients.add(lab.run(release, LeaseHolder.class, addresses));
    clients.add(lab.run(release, ServiceClient.class, addresses));
    check("started");
  }

  private void replaceAll(Lab lab, Build build) throws Exception {
    for (var name : NODES) {
      node(name).jvm().stop();
      start(lab, build, name);
      awaitCluster();
      check(build.label() + "-" + name);
      if (build.equals(Build.current())) {
        awaitCommits(name);
        if (!name.equals(NODES.getLast())) {
          assertThat(node(name).admin().send("POST /finish-upgrade", "").body())
              .contains("an older one on");
        }
      }
    }
  }

  private void start(Lab lab, Build build, String name) throws IOException {
    nodes.put(name, lab.node(build, name, NODES.toArray(String[]::new)));
  }

  private void awaitCluster() throws IOException {
    for (var node : nodes.values()) {
      node.awaitReady();
      node.admin().awaitRows("/nodes", others -> others.size() == NODES.size() - 1);
      node.admin().json("GET /health/ready", "");
    }
  }

  /** The node lists exactly those up to itself with the commit of this checkout. */
  private void awaitCommits(String upgraded) {
    List<String> all = NODES.subList(0, NODES.indexOf(upgraded) + 1);
    String query = "GET /members?where.commit=" + SourceCommit.OWN.hash();
    node(upgraded)
        .admin()
        .awaitJson(
            query,
            "",
            json ->
                json.getAsJsonObject().getAsJsonArray("members").asList().stream()
                    .map(row -> row.getAsJsonObject().get("name").getAsString())
                    .toList()
                    .equals(all));
  }

  private void check(String step) throws IOException {
    for (var client : clients) {
      client.check(step);
    }
  }

  private ConditionFactory whileRunning(String what) {
    return Lab.patiently(what)
        .failFast(
            "a client has failed, see " + clients.stream().map(Jvm::log).toList(),
            () -> !clients.stream().allMatch(client -> client.process().isAlive()));
  }
}
