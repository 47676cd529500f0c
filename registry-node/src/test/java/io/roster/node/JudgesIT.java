package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.health.internal.protocol.Symptom;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JudgesIT {

  @Test
  void a_verdict_reaches_the_sick_node_and_one_option_makes_it_a_warning() throws Exception {
    var name = new NodeName("c");
    System.setProperty("roster.judge", "true");
    try (var a = RosterNode.start(NodeOptions.loopback("a"));
        var b = RosterNode.start(NodeOptions.loopback("b", HostPort.of(a.gossipAddress())));
        var c =
            RosterNode.start(
                NodeOptions.loopback("c", HostPort.of(a.gossipAddress())).withSetAside(false))) {
      for (var judge : List.of(a, b)) {
        SickNodes.of(judge.system())
            .probeStoreWith(
                peer ->
                    peer.equals(name) ? CompletableFuture.failedFuture(new IOException()) : null);
      }

      Diagnosis told =
          await()
              .atMost(Duration.ofMinutes(2))
              .until(
                  SickNodes.of(c.system())::diagnosis,
                  it -> it.sick().getOrDefault(name, Set.of()).contains(Symptom.SLOW_HAZELCAST));

      assertThat(told.aside()).isEmpty();
    } finally {
      System.clearProperty("roster.judge");
    }
  }
}
