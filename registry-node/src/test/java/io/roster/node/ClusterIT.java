package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.admin.NodeView;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import io.roster.node.fleet.WorkerStart;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole nodes in one JVM, over real sockets. */
@Timeout(180)
@Tag("slow")
class ClusterIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final List<RosterNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.reversed().forEach(RosterNode::close);
  }

  @Test
  void three_nodes_see_each_other_and_are_ready() throws Exception {
    var all = startThree(NodeMode.DEFAULT);

    for (var node : all) {
      assertThat(node.awaitReady(TIMEOUT)).as(node.view().readiness().failing()).isTrue();
      await().atMost(TIMEOUT).until(() -> up(node) == 3);
    }
  }

  @Test
  void a_node_reports_protocol_versions_metrics_and_checks() throws Exception {
    var node = RosterNode.builder(NodeOptions.loopback("observed").withStore("memory")).start();
    nodes.add(node);

    assertThat(node.view().members().members())
        .singleElement()
        .satisfies(
            row -> {
              assertThat(row.protocolOldest()).isEqualTo(ClusterFeature.OLDEST);
              assertThat(row.protocolNewest()).isEqualTo(ClusterFeature.NEWEST);
            });
    assertThat(AdminRequests.get(node, "/metrics"))
        .contains("roster_gossip_pings_total{node=\"observed\"} 0.0")
        .contains("roster_views_disagree_seconds{node=\"observed\"} 0.0");
    assertThat(node.awaitReady(TIMEOUT)).isTrue();
    assertThat(node.view().readiness().checks())
        .extracting(NodeView.Check::name)
        .containsExactly("replaced", "joined", "linked", "arbiter", "healed");
  }

  @ParameterizedTest
  @EnumSource
  void a_node_that_leaves_or_crashes_releases_its_names(NodeMode mode) throws Exception {
    var all = startThree(mode);
    var left = all.get(1);
    var crashed = all.get(2);
    for (var node : List.of(left, crashed)) {
      var name = new ProcessName("of-" + node.id().name());
      var pid = node.system().spawn(self -> self.receive());
      assertThat(node.names().register(name, pid)).isInstanceOf(Registration.Registered.class);
      awaitOwner(all.getFirst(), name, pid);
    }

    left.close();
    crashed.crash();

    await().atMost(TIMEOUT).until(() -> all.getFirst().names().names().isEmpty());
    await().atMost(TIMEOUT).until(() -> up(all.getFirst()) == 1);
  }

  @ParameterizedTest
  @EnumSource
  void a_named_server_answers_from_every_node(NodeMode mode) throws Exception {
    var all = startThree(mode);
    var name = new ProcessName("counter");
    var owner = all.get(2);
    var server = owner.system().start(new CounterModule.Counter(40));
    var pid = server.pid().orElseThrow();
    assertThat(owner.names().register(name, pid)).isInstanceOf(Registration.Registered.class);

    for (var node : all) {
      awaitOwner(node, name, pid);
      assertThat(add(node, name, 1)).isInstanceOf(CallResult.Replied.class);
    }

    assertThat(add(owner, name, 0)).isEqualTo(new CallResult.Replied<>(43L));
  }

  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "VOTERS"})
  void a_program_outside_the_cluster_calls_by_name_and_fails_over(NodeMode mode) throws Exception {
    var all = startThree(mode);
    var name = new ProcessName("counter");
    assertThat(all.get(1).fleet().start(name, CounterModule.WORKER, new CounterModule.Count(1)))
        .isInstanceOf(WorkerStart.Started.class);
    for (var node : all) {
      await().atMost(TIMEOUT).until(() -> node.names().whereis(name).isPresent());
    }
    var entry =
        all.stream()
            .skip(1) // the only voter
            .filter(node -> !node.names().whereis(name).orElseThrow().node().equals(node.id()))
            .findFirst()
            .orElseThrow();
    try (var client =
        RosterClient.builder("roster")
            .address(entry.linkAddress())
            .types(MessageTypes.builder().register("counter", CounterModule.Message.class).build())
            .open()) {
      assertThat(client.awaitConnected(TIMEOUT)).isTrue();
      assertThat(clientAdds(client, 1)).isEqualTo(new CallResult.Replied<>(2L));
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(client.addresses())
                      .extracting(InetSocketAddress::getPort)
                      .containsAll(
                          all.stream().map(node -> node.linkAddress().getPort()).toList()));

      entry.close();

      await()
          .atMost(TIMEOUT)
          .until(() -> clientAdds(client, 0) instanceof CallResult.Replied<Long>);
      assertThat(clientAdds(client, 1)).isEqualTo(new CallResult.Replied<>(3L));
    }
  }

  @Test
  void workers_spread_move_with_their_state_and_survive_a_graceful_leave() throws Exception {
    var a = start("a");
    var b = start("b", seed(a));
    assertThat(a.awaitReady(TIMEOUT) && b.awaitReady(TIMEOUT)).isTrue();
    var names = IntStream.range(0, 20).mapToObj(i -> new ProcessName("worker-" + i)).toList();
    for (var name : names) {
      assertThat(a.fleet().start(name, CounterModule.WORKER, new CounterModule.Count(7)))
          .isInstanceOf(WorkerStart.Started.class);
      // The name may reach this node shortly after the start result.
      assertThat(a.names().await(name, TIMEOUT)).isPresent();
      assertThat(add(a, name, 1)).isEqualTo(new CallResult.Replied<>(8L));
    }

    var c = start("c", seed(a));

    await().atMost(TIMEOUT).until(() -> ownedBy(a, c) > 0 && isSpread(a));
    names.forEach(name -> assertThat(add(a, name, 1)).isEqualTo(new CallResult.Replied<>(9L)));

    c.close();

    await().atMost(TIMEOUT).until(() -> ownedBy(a, c) == 0 && isSpread(a) && isSpread(b));
    names.forEach(name -> assertThat(add(b, name, 1)).isEqualTo(new CallResult.Replied<>(10L)));
  }

  @Test
  void a_leaving_node_terminates_its_servers_in_reverse_order() throws Exception {
    var node = start("a");
    var ended = new ConcurrentLinkedQueue<String>();
    node.system().start(new ExitRecorder("first", ended));
    node.system().start(new ExitRecorder("second", ended));

    node.close();

    assertThat(ended).containsExactly("second: NodeLeaving", "first: NodeLeaving");
  }

  /** Records its exit reason. */
  private record ExitRecorder(String name, Queue<String> ended)
      implements GenServer<String, String> {

    @Override
    public Init<String> init(ProcessContext self) {
      return Init.ok("");
    }

    @Override
    public Next<String> handle(String message, String state) {
      return Next.proceed(state);
    }

    @Override
    public void terminate(ExitReason reason, String state) {
      ended.add(name + ": " + reason.getClass().getSimpleName());
    }
  }

  @Test
  void a_port_in_use_fails_the_start() throws Exception {
    var first = start("a");
    var options =
        NodeOptions.loopback("b")
            .withStore("memory")
            .withPorts(first.gossipAddress().getPort(), first.linkAddress().getPort(), 0);

    assertThatThrownBy(() -> RosterNode.builder(options).start())
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("node b cannot start")
        .hasMessageContaining(":" + first.linkAddress().getPort());
  }

  @Test
  void a_wrong_secret_or_cluster_name_keeps_a_node_out() throws Exception {
    var inside = start("a");
    assertThat(inside.awaitReady(TIMEOUT)).isTrue();
    var seed = seed(inside);

    var wrongSecret =
        RosterNode.builder(
            NodeOptions.loopback("b", seed)
                .withStore("memory")
                .withSecurity(ClusterSecurity.of(new Secret("another secret"))));
    var wrongCluster =
        RosterNode.builder(
            NodeOptions.loopback("c", seed).withStore("memory").withCluster("another"));

    assertThatThrownBy(wrongSecret::start)
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("same secret");
    assertThatThrownBy(wrongCluster::start)
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("cluster \"another\"");
    assertThat(up(inside)).isEqualTo(1);
    assertThat(inside.view().readiness().ready()).isTrue();
  }

  private List<RosterNode> startThree(NodeMode mode) throws Exception {
    nodes.add(mode.start(NodeOptions.loopback("a"), new CounterModule()));
    for (String name : List.of("b", "c")) {
      nodes.add(mode.join(nodes.getFirst(), NodeOptions.loopback(name), new CounterModule()));
    }
    for (var node : nodes) {
      assertThat(node.awaitReady(TIMEOUT)).as(node.view().readiness().failing()).isTrue();
      await().atMost(TIMEOUT).until(() -> up(node) == 3);
    }
    return List.copyOf(nodes);
  }

  private RosterNode start(String name, HostPort... seeds) throws NodeStartException {
    var node =
        RosterNode.builder(NodeOptions.loopback(name, seeds).withStore("memory"))
            .module(new CounterModule())
            .start();
    nodes.add(node);
    return node;
  }

  private static CallResult<Long> add(RosterNode node, ProcessName name, long amount) {
    return ServerRef.<CounterModule.Message>of(node.system(), new Via(node.names(), name))
        .call(replyTo -> new CounterModule.Add(amount, replyTo), TIMEOUT);
  }

  private static CallResult<Long> clientAdds(RosterClient client, long amount) {
    return client.call(
        ClientTarget.global("counter"),
        (ReplyTo<Long> replyTo) -> new CounterModule.Add(amount, replyTo),
        TIMEOUT);
  }

  private static long ownedBy(RosterNode asked, RosterNode owner) {
    return asked.fleet().workers().stream()
        .flatMap(worker -> worker.pid().stream())
        .filter(pid -> pid.node().equals(owner.id()))
        .count();
  }

  private static boolean isSpread(RosterNode asked) {
    return asked.fleet().workers().stream()
        .allMatch(worker -> worker.pid().map(Pid::nodeName).equals(worker.belongsOn()));
  }

  private static HostPort seed(RosterNode node) {
    return new HostPort("127.0.0.1", node.gossipAddress().getPort());
  }

  private static long up(RosterNode node) {
    return node.view().members().members().stream().filter(NodeView.MemberRow::isUp).count();
  }

  private static void awaitOwner(RosterNode node, ProcessName name, Pid pid) {
    await().atMost(TIMEOUT).until(() -> node.names().whereis(name).filter(pid::equals).isPresent());
  }
}
