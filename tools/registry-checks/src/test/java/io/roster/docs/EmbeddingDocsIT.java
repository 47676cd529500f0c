package io.roster.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.node.config.Secret;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the embedding guide. */
class EmbeddingDocsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  static final class Counter implements Worker<Integer, Counter.Add> {
    static final WorkerType<Integer, Add, String> TYPE =
        WorkerType.perId("counter", Counter.class, _ -> new Counter());

    record Add(int amount, ReplyTo<Integer> reply) {}

    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Add add, Integer total) {
      add.reply().reply(total + add.amount());
      return Next.proceed(total + add.amount());
    }
  }

  @Test
  void a_state_in_a_database_outlives_its_node(@TempDir Path folder) throws Exception {
    var url = "jdbc:sqlite:" + folder.resolve("shop.db");
    var passwordFile = Files.writeString(folder.resolve("password"), "unused by SQLite\n");
    var options =
        NodeOptions.loopback("a")
            .withStore(url)
            .withStoreUser("shop")
            .withStorePassword(Files.readString(passwordFile).strip());

    for (int expected = 1; expected <= 2; expected++) {
      try (var node = RosterNode.start(options, Counter.TYPE)) {
        var counter = node.worker(Counter.TYPE, "ada");
        assertThat(counter.<Integer>call(reply -> new Counter.Add(1, reply), TIMEOUT))
            .isEqualTo(new CallResult.Replied<>(expected));
      }
    }
  }

  @Test
  void a_node_and_a_client_call_the_same_worker() throws Exception {
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), Counter.TYPE);
        var client =
            RosterClient.connect("localhost:" + node.linkAddress().getPort(), Counter.TYPE)) {
      int first = client.worker(Counter.TYPE, "ada").call(reply -> new Counter.Add(1, reply));
      int second = node.worker(Counter.TYPE, "ada").call(reply -> new Counter.Add(2, reply));
      assertThat(List.of(first, second)).containsExactly(1, 3);
    }
  }

  @Test
  void a_call_with_a_timeout_returns_its_outcome() throws Exception {
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), Counter.TYPE)) {
      var counter = node.worker(Counter.TYPE, "ada");
      CallResult<Integer> result = counter.call(reply -> new Counter.Add(1, reply), TIMEOUT);
      String text =
          switch (result) {
            case CallResult.Replied(Integer total) -> "now " + total;
            case CallResult.Failed(var failure) when failure.certainlyNotRun() -> "not added";
            case CallResult.Failed(var failure) -> "may have been added: " + failure;
          };
      assertThat(text).isEqualTo("now 1");
    }
  }

  @Test
  void calls_run_in_parallel_without_a_thread_each() throws Exception {
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), Counter.TYPE)) {
      CompletableFuture<Integer> ada =
          node.worker(Counter.TYPE, "ada").callAsync(reply -> new Counter.Add(1, reply));
      CompletableFuture<Integer> bob =
          node.worker(Counter.TYPE, "bob").callAsync(reply -> new Counter.Add(2, reply));
      CompletableFuture<Integer> sum = ada.thenCombine(bob, Integer::sum);
      assertThat(sum.join()).isEqualTo(3);
    }
  }

  @Test
  void a_declared_worker_has_a_typed_reference() throws Exception {
    var type = WorkerType.of("total", Counter.class, String.class, (_, _) -> new Counter());
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), type)) {
      var _ = node.fleet().start("visitors", type, "");
      int total = node.worker(type, "visitors").call(reply -> new Counter.Add(1, reply));
      assertThat(total).isEqualTo(1);
    }
  }

  @Test
  void a_cluster_with_secrets_accepts_only_clients_that_know_theirs() throws Exception {
    var address = InetAddress.getLoopbackAddress();
    String clusterSecret = "known only to the nodes";
    String clientSecret = "known to the clients too";
    // @start region=secured
    var options =
        NodeOptions.loopback("a")
            .withCluster("shop")
            .withSecurity(
                ClusterSecurity.of(new Secret(clusterSecret))
                    .withClientSecret(new Secret(clientSecret))
                    .withoutEncryption())
            .withAddress(address, address)
            .withPreset(Preset.LAN);
    // @end
    try (var node = RosterNode.start(options.withStore("memory"), Counter.TYPE)) {
      String addresses = "localhost:" + node.linkAddress().getPort();
      var client =
          RosterClient.builder("shop", clientSecret)
              .addresses(addresses)
              .module(Counter.TYPE)
              .connect();
      try (client) {
        assertThat(client.whereis("counter/ada", TIMEOUT).orElseThrow()).isEmpty();
        assertThat(node.fleet().workers()).as("a lookup starts no worker").isEmpty();
      }
      assertThatThrownBy(() -> RosterClient.connect(addresses))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContainingAll("expected the link port of a node", "cluster");
    }
  }

  @Test
  void an_address_needs_a_host_and_a_port() {
    for (String bad : List.of("", "localhost", "localhost:x", ":7101", "a:1,,b:2")) {
      assertThatThrownBy(() -> RosterClient.connect(bad))
          .hasMessageStartingWith("expected host:port");
    }
  }

  @Test
  void one_port_number_sets_all_ports() {
    var options = NodeOptions.loopback("a").port(7002);

    assertThat(
            List.of(
                options.gossipPort(),
                options.linkPort(),
                options.admin().getPort(),
                options.arbiterPort()))
        .containsExactly(7002, 7102, 7202, 7302);
  }
}
