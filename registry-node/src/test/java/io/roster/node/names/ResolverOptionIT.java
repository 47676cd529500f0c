package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.claim.Resolver;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ResolverOptionIT {

  private static final ProcessName ROOM = new ProcessName("room-7");
  private static final ProcessName ORDERS = new ProcessName("orders");

  /** The room with more users wins. For other names, the older owner wins. */
  static NodeOptions keepTheFullerRoom(NodeOptions options) {
    Resolver byUsers = Resolver.priority("users");
    Resolver resolver =
        claims ->
            claims.getFirst().name().value().startsWith("room-")
                ? byUsers.winner(claims)
                : Resolver.KEEP_OLDER.winner(claims);
    return options.withNames(NamesOptions.DEFAULT.withResolver(resolver));
  }

  @Test
  void a_resolver_may_decide_by_name_and_metadata() {
    var options = keepTheFullerRoom(NodeOptions.loopback("a")).names();
    try (var cluster = new NamesCluster(options, _ -> new InMemoryNameStore())) {
      var a = cluster.start("a");
      var b = cluster.start("b");
      cluster.split(a);
      var older = a.spawn();
      a.names().register(ORDERS, older);
      a.names().register(ROOM, a.spawn(), Map.of("users", "2"));
      var fuller = b.spawn();
      b.names().register(ORDERS, b.spawn());
      b.names().register(ROOM, fuller, Map.of("users", "5"));

      cluster.heal();

      await()
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(
              () -> {
                for (var node : cluster.nodes()) {
                  assertThat(node.names().whereis(ORDERS)).contains(older);
                  assertThat(node.names().whereis(ROOM)).contains(fuller);
                }
              });
    }
  }

  @Test
  void a_node_takes_the_resolver_of_its_options() throws Exception {
    var options = keepTheFullerRoom(NodeOptions.loopback("a"));

    try (var node = RosterNode.builder(options).start()) {
      assertThat(node.names().options()).isEqualTo(options.names());
    }
  }
}
