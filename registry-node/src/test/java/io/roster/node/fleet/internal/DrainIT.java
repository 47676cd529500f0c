package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.net.transport.Feature;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.internal.FleetCluster.Node;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Workers that a leaving node cannot hand over. */
@Timeout(120)
final class DrainIT {

  private static final int WORKERS = 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Test
  void workers_that_remain_after_a_drain_timeout_are_counted() {
    try (var tallies = new TallyFleet()) {
      tallies.cluster.start("a");
      Node b = tallies.cluster.start("b");
      tallies.startAll(b, WORKERS);
      int here = settledWorkers(b);
      tallies.cluster.loses = (_, frame) -> frame.feature() == Feature.FLEET;

      var _ = b.fleet.drain();
      b.fleet.endDrain();

      await().atMost(TIMEOUT).until(() -> b.fleet.drainProgress().equals(new DrainReport(0, here)));
    }
  }

  @Test
  void workers_whose_target_opened_the_record_before_the_timeout_are_counted() {
    try (var tallies = new TallyFleet()) {
      Node a = tallies.cluster.start("a");
      Node b = tallies.cluster.start("b");
      var names = tallies.startAll(b, WORKERS);
      int here = settledWorkers(b);
      tallies.cluster.loses = (sender, frame) -> sender == a && frame.feature() == Feature.FLEET;
      var drain = b.fleet.drain();
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(names)
                      .map(name -> tallies.cluster.records.read(name).orElseThrow().epoch().node())
                      .containsOnly(a.id));

      b.fleet.endDrain();

      assertThat(drain).succeedsWithin(TIMEOUT).isEqualTo(new DrainReport(0, here));
    }
  }

  /** Waits until the node runs exactly its share of the workers, and returns their number. */
  private static int settledWorkers(Node node) {
    var self = Optional.of(node.id.name());
    long share = node.fleet.workers().stream().filter(w -> w.belongsOn().equals(self)).count();
    return await()
        .atMost(TIMEOUT)
        .until(node.fleet::stats, s -> s.running() == share && s.movesRunning() == 0)
        .running();
  }
}
