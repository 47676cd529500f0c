package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.TopicSubscription;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Publications on their way from real nodes to a client. */
@Tag("slow")
@Timeout(300)
class ClientOfTwoNodesIT {

  private final Scripted words = new Scripted();

  @Test
  void a_client_hears_a_worker_and_the_node_that_it_is_not_connected_to() throws Exception {
    var a =
        RosterNode.builder(NodeOptions.loopback("a").withStore("memory"))
            .module(words.perId)
            .start();
    var b =
        RosterNode.builder(
                NodeOptions.loopback("b", HostPort.of(a.gossipAddress())).withStore("memory"))
            .module(words.perId)
            .start();
    var builder = RosterClient.builder("roster").module(words.perId);
    try (var client = builder.address(a.linkAddress()).withoutDiscovery().open()) {
      assertThat(a.awaitReady(Scripted.TIMEOUT) && b.awaitReady(Scripted.TIMEOUT)).isTrue();
      await().atMost(Scripted.TIMEOUT).until(() -> isLinked(a) && isLinked(b));
      assertThat(client.awaitConnected(Scripted.TIMEOUT)).isTrue();
      BlockingQueue<String> prices = new LinkedBlockingQueue<>();

      // @start region=subscribe
      TopicSubscription subscription = client.subscribe("prices", String.class, prices::add);
      // @end
      var _ = b.topics().publish("prices", "book: 12");
      assertThat(prices.take()).isEqualTo("book: 12");
      var _ =
          words
              .call(
                  client.worker(words.perId, "x"),
                  turn -> {
                    turn.words().add("pen");
                    turn.worker().publish("prices", "pen: 2");
                    Scripted.replyWords(turn);
                  })
              .orElseThrow();

      assertThat(prices.take()).isEqualTo("pen: 2");
      assertThat(a.topics().subscriptions()).containsEntry("prices", 1);
      subscription.close();
      await().atMost(Scripted.TIMEOUT).until(() -> a.topics().subscriptions().isEmpty());
    } finally {
      List.of(b, a).forEach(RosterNode::crash);
    }
  }

  private static boolean isLinked(RosterNode node) {
    return !node.transport().peers().isEmpty();
  }
}
