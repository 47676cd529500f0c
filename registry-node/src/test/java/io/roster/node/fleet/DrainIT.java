package io.roster.node.fleet;

import static org.awaitility.Awaitility.await;

import io.roster.net.transport.Feature;
import io.roster.node.fleet.FleetCluster.Node;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Workers that a leaving node cannot hand over. */
@Timeout(120)
final class DrainIT {

  private static final int WORKERS = 20;

  @Test
  void workers_that_are_left_when_a_drain_is_ended_are_counted() {
    try (var tallies = new TallyFleet()) {
      tallies.cluster.start("a");
      Node b = tallies.cluster.start("b");
      tallies.startAll(b, WORKERS);
      int here = b.fleet.stats().running();
      tallies.cluster.loses = (_, frame) -> frame.feature() == Feature.FLEET;

      var _ = b.fleet.drain();
      b.fleet.endDrain();

      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> b.fleet.drainProgress().equals(new DrainReport(0, here)));
    }
  }
}
