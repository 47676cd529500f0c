package io.roster.testkit.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.roster.testkit.compatibility.subscription.LeaseHolder;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replaces three nodes one by one, while a released client holds a lease and a watch. */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
class LeaseUpgradeIT {

  private static final List<String> NODES = List.of("a", "b", "c");

  private final Map<String, Lab.Node> nodes = new HashMap<>();

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithLeases")
  void the_client_keeps_its_lease_and_its_watch(Build release) throws Exception {
    try (var lab = Lab.withCustomers("lease-upgrade")) {
      Jvm holder = startAll(lab, release);

      replaceAll(lab, Build.current(), holder);

      // Only renewals by new nodes can keep the lease for so long.
      whileRunning(holder, "a time to live").during(LeaseHolder.TIME_TO_LIVE).until(() -> true);
      check(holder, "renewed");
    }
  }

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithLeases")
  @Tag("slow")
  void it_keeps_them_with_a_quorum_and_through_a_rollback(Build release) throws Exception {
    try (var lab = Lab.withCustomers("lease-rollback")) {
      lab.setOption("roster.quorum.voters", NODES);
      Jvm holder = startAll(lab, release);

      replaceAll(lab, Build.current(), holder);
      replaceAll(lab, release, holder);
    }
  }

  /** Returns the client. */
  private Jvm startAll(Lab lab, Build release) throws IOException {
    lab.setOption("roster.cluster.client-owns", List.of("services/"));
    for (var name : NODES) {
      start(lab, release, name);
    }
    awaitCluster();
    var addresses = String.join(",", NODES.stream().map(lab::linkAddress).toList());
    Jvm holder = lab.run(release, LeaseHolder.class, List.of(addresses));
    check(holder, "started");
    return holder;
  }

  private void replaceAll(Lab lab, Build build, Jvm holder) throws Exception {
    for (var name : NODES) {
      Objects.requireNonNull(nodes.get(name)).jvm().stop();
      start(lab, build, name);
      awaitCluster();
      check(holder, build.label() + "-" + name);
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

  private static void check(Jvm holder, String step) throws IOException {
    var input = holder.process().getOutputStream();
    input.write((step + "\n").getBytes(UTF_8));
    input.flush();
    whileRunning(holder, "the step " + step).until(() -> holder.lines().contains(step));
  }

  private static ConditionFactory whileRunning(Jvm holder, String what) {
    return Lab.patiently(what)
        .failFast("the client has failed, see " + holder.log(), () -> !holder.process().isAlive());
  }
}
