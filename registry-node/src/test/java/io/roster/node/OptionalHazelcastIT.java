package io.roster.node;

import static io.roster.node.AdminRequests.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.net.client.RosterClient;
import io.roster.node.admin.NodeView;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.raftregistry.internal.handover.Handover;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With voters, nodes run Hazelcast only for workers in memory. */
@Tag("slow")
@Timeout(600)
class OptionalHazelcastIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final WorkerType<Long, Add, String> SUMS =
      WorkerType.perId("sums", Sum.class, _ -> new Sum());
  private static final WorkerType<Long, Add, String> DECLARED =
      WorkerType.of("declared", Sum.class, String.class, (_, _) -> new Sum());
  private static final RosterModule WORKERS =
      context -> context.message("add", Add.class).worker(SUMS).worker(DECLARED);

  private static final RosterModule MESSAGES = context -> context.message("add", Add.class);

  private final Map<String, RosterNode> nodes = new TreeMap<>();

  @TempDir Path root;

  record Add(long amount, ReplyTo<Long> reply) {}

  static final class Sum implements Worker<Long, Add> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Add add, Long sum) {
      add.reply.reply(sum + add.amount);
      return Next.proceed(sum + add.amount);
    }
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(RosterNode::crash);
  }

  @Test
  void a_voter_without_workers_loads_no_class_of_hazelcast() throws Exception {
    Path classes = root.resolve("classes.txt");
    // A JVM loads all classes of an AOT cache, whether or not it needs them.
    var environment =
        Map.of("JDK_JAVA_OPTIONS", "-XX:AOTMode=off -Xlog:class+load:file=" + classes);
    String[] command = {
      "node", "--name=a", "--port=0", "--json", "--quorum=a", "--data-dir=" + root.resolve("data")
    };

    try (var jvm = NodeJvm.start(root, environment, Main.class, command)) {
      var admin = HostPort.parse(jvm.ready().get("admin").getAsString());
      for (String route : List.of("/doctor", "/metrics", "/members", "/picture", "/workers")) {
        assertThat(get(admin, route)).isNotEmpty();
      }
      jvm.terminate();
      assertThat(jvm.exitCode()).as(jvm.err()).isZero();
    }

    List<String> loaded = Files.readAllLines(classes);
    assertThat(loaded).filteredOn(it -> it.contains(" io.roster.node.RosterNode ")).hasSize(1);
    assertThat(loaded).filteredOn(it -> it.contains(" com.hazelcast.")).isEmpty();
  }

  @Test
  void a_cluster_without_hazelcast_is_healthy_and_has_an_empty_store() throws Exception {
    RosterNode voter = start(sole("a"));
    RosterNode other = start(sole("b"));
    awaitReady();

    assertThat(other.names().register("n", other.system().spawn(self -> self.receive())))
        .isInstanceOf(Registration.Registered.class);
    assertThat(withHazelcast()).isEmpty();
    assertThat(other.view().readiness().checks())
        .extracting(NodeView.Check::name)
        .containsExactly("replaced", "joined", "linked", "arbiter", "healed", "quorum");
    assertThat(other.hasAllCopies()).isTrue();
    assertThat(other.arbiterAddress().getPort()).isPositive();
    assertThat(get(other, "/metrics")).contains("roster_memory_store_bytes{node=\"b\"} 0.0");
    assertThat(get(other, "/picture")).doesNotContainIgnoringCase("starting");
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(failedChecks(voter)).isEmpty());
    assertThat(other.fleet().workers()).isEmpty();
    try (var client = clientOf(other)) {
      assertThat(client.exists(SUMS, "x")).isFalse();
      assertThat(client.ids(SUMS, "", "", 10)).isEmpty();
      var declared = client.worker(DECLARED, "x");
      assertThat(declared.<Long>call(reply -> new Add(1, reply), TIMEOUT))
          .isEqualTo(CallResult.failed(new CallFailure.NoSuchName(new ProcessName("x"))));
    }
    assertThat(withHazelcast()).isEmpty();
  }

  @Test
  void the_drain_of_a_node_without_hazelcast_waits_for_no_store() {
    RosterNode voter = start(sole("a").withDrainTimeout(Duration.ofHours(1)));
    awaitReady();

    assertThat(voter.fleet().drain()).succeedsWithin(TIMEOUT);
  }

  @Test
  void workers_are_deployed_later_and_outlast_a_restart_of_all_nodes_without_their_type()
      throws Exception {
    List.of("a", "b", "c").forEach(it -> start(ofThree(it)));
    awaitReady();
    assertThat(withHazelcast()).isEmpty();

    node("a").leave();
    RosterNode first = start(ofThree("a"), WORKERS);
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(
            () -> {
              assertThat(node("b").view().readiness().failing()).doesNotContain("Hazelcast");
              return first.view().readiness().ready();
            });
    assertThat(add(first, 7)).isEqualTo(7);

    List.of("a", "b", "c").forEach(it -> restart(ofThree(it)));
    restart(ofThree("b"), WORKERS);

    assertThat(add(node("b"), 1)).isEqualTo(8);
    assertThat(node("c").view().members().members()).allMatch(it -> it.roles().isEmpty());
  }

  @Test
  void a_type_that_is_registered_on_a_running_node_works_at_once() throws Exception {
    start(sole("a"), MESSAGES);
    RosterNode other = start(sole("b"), MESSAGES);
    awaitReady();

    other.fleet().register(SUMS);

    assertThat(other.exists(SUMS, "x")).isFalse();
    assertThat(add(other, 7)).isEqualTo(7);
    assertThat(withHazelcast()).containsExactly("a", "b");
  }

  @Test
  void a_node_serves_names_while_hazelcast_cannot_start_and_runs_it_when_it_can() throws Exception {
    RosterNode voter = start(TemporaryDisk.ifVoter(FixedPorts.loopback("a").withQuorum("a")));
    awaitReady();
    int port = voter.arbiterAddress().getPort();

    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      RosterNode other = start(sole("b"), WORKERS);
      await().atMost(TIMEOUT).until(() -> !voter.hasAllCopies());

      assertThat(voter.view().readiness().failing()).doesNotContain("Hazelcast");
      await()
          .atMost(TIMEOUT)
          .until(
              () -> other.names().register("n", other.system().spawn(self -> self.receive())),
              it -> it instanceof Registration.Registered);
    }

    assertThat(add(node("b"), 7)).isEqualTo(7);
  }

  @Test
  void a_cluster_that_has_turned_the_quorum_on_loses_hazelcast_in_its_next_restart()
      throws Exception {
    start(options("b"));
    awaitReady();
    start(sole("a"));
    awaitReady();
    assertThat(withHazelcast()).containsExactly("a", "b");

    restart(sole("b"));
    await().atMost(TIMEOUT).until(() -> Handover.of(node("a").system()).logVersion().isPresent());
    restart(sole("b"));
    assertThat(withHazelcast()).containsExactly("a");
    assertThat(get(node("a"), "/metrics")).contains("roster_memory_store_copies{node=\"a\"} NaN");
    restart(sole("a"));

    assertThat(withHazelcast()).isEmpty();
  }

  @Test
  void the_declared_workers_of_a_data_directory_stay_listed_without_their_type() throws Exception {
    RosterNode before = start(sole("a"), WORKERS);
    awaitReady();
    var name = new ProcessName("total");
    var _ = before.fleet().start(name, DECLARED.alias(), "");

    restart(sole("a"));

    await().atMost(TIMEOUT).until(() -> node("a").fleet().isDesired(name));
  }

  @Test
  void an_export_of_a_cluster_without_workers_starts_the_store() throws Exception {
    RosterNode voter = start(sole("a"));
    awaitReady();

    assertThat(get(voter, "/stored-workers")).isNotEmpty();
  }

  private static long add(RosterNode node, long amount) {
    return node.worker(SUMS, "x")
        .<Long>call(reply -> new Add(amount, reply), TIMEOUT)
        .orElseThrow();
  }

  private List<String> withHazelcast() {
    return nodes.values().stream()
        .filter(it -> it.membership().self().metadata().arbiterAddress().isPresent())
        .map(it -> it.id().name().value())
        .toList();
  }

  private static RosterClient clientOf(RosterNode node) {
    return RosterClient.builder("roster").address(node.linkAddress()).module(WORKERS).connect();
  }

  private static List<JsonElement> failedChecks(RosterNode node) throws IOException {
    var checks = JsonParser.parseString(get(node, "/doctor"));
    return checks.getAsJsonArray().asList().stream()
        .filter(it -> !it.getAsJsonObject().get("ok").getAsBoolean())
        .toList();
  }

  private NodeOptions sole(String name) {
    return options(name).withQuorum("a");
  }

  private NodeOptions ofThree(String name) {
    return options(name).withQuorum("a", "b", "c");
  }

  private NodeOptions options(String name) {
    var seeds =
        nodes.values().stream()
            .filter(it -> !it.id().name().value().equals(name))
            .map(it -> HostPort.of(it.gossipAddress()));
    return NodeOptions.loopback(name)
        .withStore("memory")
        .withSeeds(seeds.toList())
        .withDataDirectory(root.resolve(name));
  }

  private RosterNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private void restart(NodeOptions options, RosterModule... modules) {
    RosterNode before = node(options.name().value());
    before.leave();
    assertThat(before.leaveFailure()).isEmpty();
    start(options, modules);
    awaitReady();
  }

  private RosterNode start(NodeOptions options, RosterModule... modules) {
    var builder = RosterNode.builder(options);
    List.of(modules).forEach(builder::module);
    RosterNode node = assertDoesNotThrow(builder::start);
    nodes.put(options.name().value(), node);
    return node;
  }

  private void awaitReady() {
    for (RosterNode node : nodes.values()) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(node.view().readiness().failing()).isEmpty());
    }
  }
}
