package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.wire.FleetWire;
import java.time.Duration;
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

  private void lose(Class<? extends FleetMessage> kind) {
    fleet.cluster.loses = (_, frame) -> is(kind, frame);
  }

  private static boolean is(Class<? extends FleetMessage> kind, Frame frame) {
    try {
      return frame.feature().equals(Feature.FLEET)
          && kind.isInstance(FleetWire.decode(frame.payload()));
    } catch (WireException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void a_node_that_has_not_heard_of_a_start_finds_the_worker() {
    lose(FleetMessage.Update.class);
    assertThat(a.fleet.start("tally", Tally.type(), "")).isInstanceOf(WorkerStart.Started.class);
    assertThat(caller.fleet.isDesired("tally")).isFalse();

    var tally = caller.fleet.worker(Tally.type(), "tally");

    // Repeats the call if the machine is too slow to answer the query in time.
    await()
        .atMost(TIMEOUT)
        .until(() -> tally.call(Tally.Numbers::new, TIMEOUT) instanceof CallResult.Replied);
  }

  @Test
  void an_unknown_name_fails_although_a_node_does_not_answer() {
    lose(FleetMessage.Answer.class);

    var numbers = caller.fleet.worker(Tally.type(), "nobody").call(Tally.Numbers::new, TIMEOUT);

    assertThat(numbers)
        .isEqualTo(CallResult.failed(new CallFailure.NoSuchName(new ProcessName("nobody"))));
  }
}
