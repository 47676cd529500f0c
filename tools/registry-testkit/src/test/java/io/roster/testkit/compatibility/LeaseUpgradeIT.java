package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.node.cli.Main;
import io.roster.node.common.internal.SourceCommit;
import io.roster.testkit.compatibility.service.ReturningClient;
import io.roster.testkit.compatibility.service.ServiceClient;
import io.roster.testkit.compatibility.subscription.LeaseHolder;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades three nodes under released clients: one by one without voters, and by a full stop if the
 * voters have no log yet. {@link VoterUpgradeIT} has the voters with a log.
 */
@Tag("compatibility")
@Tag("slow")
@Timeout(value = 15, unit = MINUTES)
class LeaseUpgradeIT {

  private static final List<String> NODES = List.of("a", "b", "c");

  private final Map<String, Lab.Node> nodes = new HashMap<>();
  private final List<Jvm> clients = new ArrayList<>();

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithLeases")
  void the_clients_keep_all_in_an_upgrade_and_a_rollback_without_a_quorum(Build release)
      throws Exception {
    try (var lab = Lab.withServices("lease-upgrade")) {
      startAll(lab, release);

      replaceAll(lab, Build.current());

      // Only renewals by new nodes can keep the lease for so long.
      whileRunning("a time to live").during(LeaseHolder.TIME_TO_LIVE).until(() -> true);
      replaceAll(lab, release);
      check("resign");
    }
  }

  @Test
  void voters_with_the_memory_store_are_upgraded_by_an_export_and_a_full_stop() throws Exception {
    try (var lab = Lab.withServices("voters-export")) {
      Build release = startVotersAndClient(lab);
      assertExitsWithInstructions(lab.node(Build.current(), "d", "a").jvm());

      command(lab, release, "export", "--freeze", "shop.roster");
      stopNodes("down");
      startNodes(lab, Build.current());
      command(lab, Build.current(), "import", "shop.roster");

      check("upgraded");
    }
  }

  @Test
  @Requires(Requirement.POSTGRES)
  void voters_with_a_database_are_upgraded_and_rolled_back_by_a_full_stop() throws Exception {
    try (var server = LocalPostgres.start();
        var lab = Lab.withServices("voters-database")) {
      lab.setOption("roster.store", server.url());
      Build release = startVotersAndClient(lab);

      stopNodes("down");
      startNodes(lab, Build.current());
      check("upgraded");

      stopNodes("down again");
      for (var name : NODES) {
        MoreFiles.deleteRecursively(
            lab.dataDirectory(name).resolve("log-" + name), RecursiveDeleteOption.ALLOW_INSECURE);
      }
      startNodes(lab, release);
      check("rolled back");
    }
  }

  @Test
  void a_new_voter_among_old_ones_exits_and_the_clients_keep_all() throws Exception {
    try (var lab = Lab.withServices("new-voter")) {
      lab.setOption("roster.quorum.voters", NODES);
      startAll(lab, Build.lastReleaseWithoutLog());

      node("a").jvm().stop();
      start(lab, Build.current(), "a");

      assertExitsWithInstructions(node("a").jvm());
      check("resign");
    }
  }

  @Test
  void the_clients_keep_all_while_an_upgrade_turns_the_quorum_on_and_an_old_voter_exits()
      throws Exception {
    try (var lab = Lab.withServices("quorum-on")) {
      startAll(lab, Build.lastReleaseWithoutLog());
      lab.setOption("roster.quorum.voters", NODES);

      for (var name : NODES) {
        node(name).jvm().stop();
        start(lab, Build.current(), name);
        awaitRoute(name, name.equals("a") ? "GET /names/services%2Fbilling" : "GET /health/ready");
        check("voter-" + name);
      }

      node("c").jvm().stop();
      start(lab, Build.lastReleaseWithoutLog(), "c");
      node("c").jvm().awaitFailure("the other nodes refuse this one");
      check("resign");
    }
  }

  @Test
  void an_old_node_without_the_option_exits_beside_a_log() throws Exception {
    try (var lab = Lab.withServices("old-beside-log")) {
      lab.setOption("roster.quorum.voters", List.of("a"));
      start(lab, Build.current(), "a");
      node("a").awaitReady();
      awaitRoute("a", "GET /health/ready");

      lab.setOption("roster.quorum.voters", List.of());
      start(lab, Build.lastReleaseWithoutLog(), "b");

      node("b").jvm().awaitFailure("the other nodes refuse this one");
      awaitRoute("a", "GET /health/ready");
    }
  }

  /** Also waits for the port, because a node without the quorum prints no ready line. */
  private void awaitRoute(String name, String request) {
    Lab.patiently(request)
        .ignoreExceptions()
        .until(() -> node(name).admin().send(request, "").statusCode() == 200);
  }

  private static void assertExitsWithInstructions(Jvm node) throws Exception {
    node.awaitFailure("roster export --freeze", "stop all nodes");
  }

  private Build startVotersAndClient(Lab lab) throws IOException {
    Build release = Build.lastReleaseWithoutLog();
    lab.setOption("roster.quorum.voters", NODES);
    startNodes(lab, release);
    clients.add(lab.run(release, ReturningClient.class, List.of(addresses(lab))));
    check("started");
    return release;
  }

  private void command(Lab lab, Build build, String... words) throws Exception {
    var arguments = new ArrayList<>(List.of(words));
    arguments.add("--admin=" + node("a").admin().address());
    lab.run(build, Main.class, arguments).awaitSuccess();
  }

  /** Also waits until the client's leases have run out. */
  private void stopNodes(String step) throws Exception {
    nodes.values().forEach(it -> it.jvm().process().destroy());
    for (var node : nodes.values()) {
      assertThat(node.jvm().process().waitFor(Lab.DEADLINE)).isTrue();
    }
    check(step);
  }

  private void startNodes(Lab lab, Build build) throws IOException {
    lab.setOption("roster.cluster.client-owns", List.of("services/", "shop/"));
    for (var name : NODES) {
      start(lab, build, name);
    }
    awaitCluster();
  }

  private Lab.Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private static String addresses(Lab lab) {
    return String.join(",", NODES.stream().map(lab::linkAddress).toList());
  }

  private void startAll(Lab lab, Build release) throws IOException {
    startNodes(lab, release);
    var addresses = addresses(lab);
    clients.add(lab.run(release, LeaseHolder.class, List.of(addresses)));
    if (Build.releasesWithElections().contains(release)) {
      clients.add(lab.run(release, ServiceClient.class, List.of(addresses)));
    }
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
      client.tell(step);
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
