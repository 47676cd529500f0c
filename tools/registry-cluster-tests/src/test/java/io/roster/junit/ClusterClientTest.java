package io.roster.junit;

import static io.roster.junit.ClientRefTest.greet;
import static io.roster.junit.Difference.LEASES_IN_A_SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.junit.Hello.Greet;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.node.config.NodeOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client of a test cluster. */
@RosterCluster(nodes = 3, modules = Hello.class)
class ClusterClientTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration TTL = Duration.ofSeconds(10);

  private static String nodeOf(RosterClient client) {
    return client.node().orElseThrow().name().value();
  }

  @ModeTest(cases = {"kill", "pause", "leave"})
  void a_client_moves_with_its_lease_watch_and_subscription(String fault, Mode mode)
      throws InterruptedException {
    moveClient(fault, mode);
  }

  @ModeTest(onlyWithVoters = LEASES_IN_A_SPLIT)
  void a_client_moves_to_the_majority(Mode mode) throws InterruptedException {
    moveClient("split", mode);
  }

  private static void moveClient(String fault, Mode mode) throws InterruptedException {
    try (var cluster = ClientRefTest.startGreeters(mode, 3)) {
      var client = cluster.client("b");
      assertThat(nodeOf(client)).isEqualTo("b");
      var lease = client.lease(TTL);
      assertThat(lease.register("web/1", Map.of())).isTrue();
      var pushed = new CompletableFuture<String>();
      var _ = client.subscribe("news", String.class, pushed::complete);
      var seen = new CompletableFuture<Object>();
      var names = client.follow("web/", all -> all.get("web/2").ifPresent(seen::complete));
      assertThat(names.awaitCurrent(PATIENCE)).isTrue();

      switch (fault) {
        case "kill" -> cluster.kill("b");
        case "pause" -> cluster.pause("b");
        case "leave" -> cluster.leave("b");
        default -> cluster.split("b");
      }

      assertThat(nodeOf(client)).isNotEqualTo("b");
      assertThat(greet(client.ref("greeter", "c"))).endsWith("from c");
      assertThat(cluster.node("c").names().whereis("web/1")).isPresent();
      assertThat(lease.register("web/2", Map.of())).isTrue();
      assertThat(seen).succeedsWithin(PATIENCE);
      cluster.settle();
      cluster.node("c").topics().publish("news", "moved");
      assertThat(pushed).succeedsWithin(PATIENCE).isEqualTo("moved");
    }
  }

  @Test
  void a_pending_call_outlasts_settling_but_not_the_node_of_its_client(TestCluster cluster) {
    var c = cluster.node("c");
    c.names().register("silent", c.system().spawn(self -> self.receive(ReplyTo.class)));
    cluster.settle();
    var call =
        cluster
            .client("a")
            .<String>callAsync(
                ClientTarget.global("silent"), reply -> new Greet("Ada", reply), PATIENCE);

    cluster.skip(PATIENCE);
    cluster.settle();
    assertThat(call).isNotDone();

    cluster.kill("a");
    assertThat(call)
        .isCompletedWithValue(
            CallResult.failed(new CallFailure.Unknown("connection lost: the node has stopped")));
  }

  @Test
  void an_idle_client_moves_and_returns_after_all_nodes_were_gone(TestCluster cluster) {
    var client = cluster.client();
    cluster.pause("a");
    assertThat(nodeOf(client)).isEqualTo("b");

    List.of("a", "b", "c").forEach(cluster::kill);
    assertThat(client.node()).isEmpty();

    cluster.addNode();
    assertThat(nodeOf(client)).isEqualTo("d");

    cluster.restartAll();
    assertThat(greet(client.ref("greeter"))).endsWith("from d");
  }

  @ModeTest
  void a_lease_outlasts_a_jump_of_the_clock_and_ends_with_its_client(Mode mode) {
    try (var cluster = mode.start(3)) {
      var client = cluster.client();
      assertThat(client.lease(TTL).register("web/1", Map.of())).isTrue();

      cluster.advance(TTL.multipliedBy(6));
      assertThat(cluster.node("c").names().whereis("web/1")).isPresent();

      client.close();
      cluster.settle();
      assertThat(cluster.node("c").names().whereis("web/1")).isEmpty();
    }
  }

  @Test
  void an_exactly_once_call_reaches_the_working_side_on_the_clock_of_the_test() {
    var type = Basket.TYPE.withExactlyOnce();
    try (var cluster = TestCluster.start(3, RosterCluster.DATABASE, type)) {
      cluster.advance(Duration.ofDays(1));
      var client = cluster.client("c");

      cluster.split("c");

      assertThat(nodeOf(client)).isEqualTo("a");
      assertThat(
              client
                  .worker(type, "ada")
                  .<Integer>call(reply -> new Basket.Add("book", reply), PATIENCE))
          .isEqualTo(new CallResult.Replied<>(1));
    }
  }

  @ModeTest
  void the_options_of_a_test_limit_what_clients_own(Mode mode) {
    try (var cluster = mode.start(List.of(NodeOptions.loopback("a")))) {
      assertThatThrownBy(() -> cluster.client().lease(TTL)).hasMessageContaining("may not own");
    }
  }

  @Test
  void a_client_needs_a_running_node_and_closes_with_the_cluster(TestCluster cluster) {
    cluster.pause("b");
    assertThatThrownBy(() -> cluster.client("b")).hasMessageContaining("expected a running node");
    assertThatThrownBy(() -> cluster.client("x")).hasMessageContaining("expected a node of");
    try (var client = cluster.client()) {
      cluster.close();

      assertThatThrownBy(() -> greet(client.ref("greeter"))).hasMessageContaining("is closed");
    }
  }
}
