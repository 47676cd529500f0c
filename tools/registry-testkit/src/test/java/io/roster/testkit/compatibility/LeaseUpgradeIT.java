package io.roster.testkit.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;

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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replaces three nodes one by one, while released clients hold a lease and a watch, and from the
 * fourth release on an announcement, an election and a live copy.
 */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
class LeaseUpgradeIT {

  private static final List<String> NODES = List.of("a", "b", "c");

  private final Map<String, Lab.Node> nodes = new HashMap<>();
  private final List<Jvm> clients = new ArrayList<>();

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithLeases")
  @Tag("slow")
  void the_clients_keep_all_without_a_quorum(Build release) throws Exception {
    try (var lab = Lab.withServices("lease-upgrade")) {
      startAll(lab, release);

      replaceAll(lab, Build.current());

      // Only renewals by new nodes can keep the lease for so long.
      whileRunning("a time to live").during(LeaseHolder.TIME_TO_LIVE).until(() -> true);
      check("resign");
    }
  }

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithLeases")
  void the_clients_keep_all_while_three_voters_are_upgraded_and_rolled_back(Build release)
      throws Exception {
    try (var lab = Lab.withServices("lease-rollback")) {
      lab.setOption("roster.quorum.voters", NODES);
      startAll(lab, release);

      replaceAll(lab, Build.current());
      replaceAll(lab, release);
      check("resign");
    }
  }

  private void startAll(Lab lab, Build release) throws IOException {
    lab.setOption("roster.cluster.client-owns", List.of("services/", "shop/"));
    for (var name : NODES) {
      start(lab, release, name);
    }
    awaitCluster();
    var addresses = String.join(",", NODES.stream().map(lab::linkAddress).toList());
    clients.add(lab.run(release, LeaseHolder.class, List.of(addresses)));
    if (Build.releasesWithElections().contains(release)) {
      clients.add(lab.run(release, ServiceClient.class, List.of(addresses)));
    }
    check("started");
  }

  private void replaceAll(Lab lab, Build build) throws Exception {
    for (var name : NODES) {
      Objects.requireNonNull(nodes.get(name)).jvm().stop();
      start(lab, build, name);
      awaitCluster();
      check(build.label() + "-" + name);
      if (build.equals(Build.current())) {
        awaitCommits(name);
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
    Objects.requireNonNull(nodes.get(upgraded))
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
      var input = client.process().getOutputStream();
      input.write((step + "\n").getBytes(UTF_8));
      input.flush();
      whileRunning("the step " + step).until(() -> client.lines().contains(step));
    }
  }

  private ConditionFactory whileRunning(String what) {
    return Lab.patiently(what)
        .failFast(
            "a client has failed, see " + clients.stream().map(Jvm::log).toList(),
            () -> !clients.stream().allMatch(client -> client.process().isAlive()));
  }
}
