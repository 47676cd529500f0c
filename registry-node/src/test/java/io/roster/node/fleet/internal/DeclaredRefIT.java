package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.transport.Feature;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.FleetCluster.Node;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** References to declared workers on a node whose table is out of date. */
final class DeclaredRefIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final TallyFleet fleet = new TallyFleet(TIMEOUT);
  private final Node a = fleet.cluster.start("a");
  private final Node caller = fleet.cluster.start("caller", 0);

  @AfterEach
  void stop() {
    fleet.close();
  }

  @Test
  void a_node_that_has_not_heard_of_a_start_finds_the_worker() {
    fleet.cluster.awaitWorking();
    fleet.cluster.loses = (_, frame) -> frame.feature() == Feature.FLEET;
    // The caller may still be reading the store, as every node does after it has joined.
    fleet.cluster.delays = (node, _) -> node == caller;
    assertThat(a.fleet.start("tally", Tally.type(), "")).isInstanceOf(WorkerStart.Started.class);
    assertThat(caller.fleet.isDesired("tally")).isFalse();

    fleet.cluster.loses = (_, _) -> false;
    fleet.cluster.delays = (_, _) -> false;

    var numbers = caller.fleet.worker(Tally.type(), "tally").call(Tally.Numbers::new, TIMEOUT);

    assertThat(numbers).isEqualTo(new CallResult.Replied<>(List.of()));
  }

  @Test
  void an_unknown_name_fails_although_a_node_does_not_answer() {
    fleet.cluster.awaitWorking();
    fleet.cluster.loses = (_, frame) -> frame.feature() == Feature.FLEET;

    var numbers = caller.fleet.worker(Tally.type(), "nobody").call(Tally.Numbers::new, TIMEOUT);

    assertThat(numbers)
        .isEqualTo(CallResult.failed(new CallFailure.NoSuchName(new ProcessName("nobody"))));
  }
}
