package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.roster.net.transport.Feature;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.shard.ShardMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Drains that time out or are reversed. */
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
  void workers_whose_target_opened_the_shard_before_the_timeout_are_counted() {
    try (var tallies = new TallyFleet()) {
      Node a = tallies.cluster.start("a");
      Node b = tallies.cluster.start("b");
      tallies.startAll(b, WORKERS);
      int here = settledWorkers(b);
      var isTaken = new AtomicBoolean();
      tallies.cluster.loses =
          (sender, frame) -> {
            isTaken.compareAndSet(false, FleetCluster.contains(frame, ShardMessage.Taken.class));
            return sender == a && frame.feature() == Feature.FLEET;
          };
      var drain = b.fleet.drain();
      await().atMost(TIMEOUT).untilTrue(isTaken);

      b.fleet.endDrain();

      assertThat(drain).succeedsWithin(TIMEOUT).isEqualTo(new DrainReport(0, here));
    }
  }

  @Test
  void an_undrained_node_gets_its_share_back_and_can_be_drained_again() {
    try (var tallies = new TallyFleet()) {
      tallies.cluster.start("a");
      Node b = tallies.cluster.start("b");
      tallies.startAll(b, WORKERS);
      int share = settledWorkers(b);
      assertThat(b.fleet.undrain()).isFalse();

      for (int round = 0; round < 2; round++) {
        assertThat(b.fleet.drain()).succeedsWithin(TIMEOUT).isEqualTo(new DrainReport(share, 0));
        assertThat(b.fleet.undrain()).isTrue();
        await()
            .atMost(TIMEOUT)
            .until(b.fleet::stats, now -> now.running() == share && now.movesRunning() == 0);
      }
    }
  }

  @Test
  void an_undrain_cancels_a_drain_that_has_not_completed() {
    try (var tallies = new TallyFleet()) {
      tallies.cluster.start("a");
      Node b = tallies.cluster.start("b");
      tallies.startAll(b, WORKERS);
      tallies.cluster.loses = (_, frame) -> frame.feature() == Feature.FLEET;
      var drain = b.fleet.drain();

      assertThat(b.fleet.undrain()).isTrue();

      assertThat(drain)
          .failsWithin(TIMEOUT)
          .withThrowableThat()
          .withCauseInstanceOf(CancellationException.class);
    }
  }

  @Test
  void the_workers_of_a_drained_last_node_start_again_after_an_undrain() {
    try (var tallies = new TallyFleet()) {
      Node a = tallies.cluster.start("a");
      var names = tallies.startAll(a, WORKERS);
      assertThat(a.fleet.drain()).succeedsWithin(TIMEOUT).isEqualTo(new DrainReport(0, WORKERS));

      assertThat(a.fleet.undrain()).isTrue();

      tallies.awaitPlaced(a, names);
    }
  }

  @Test
  void a_node_that_shuts_down_cannot_be_undrained() {
    try (var tallies = new TallyFleet()) {
      Node a = tallies.cluster.start("a");
      var _ = a.fleet.drainToLeave();

      assertThatIllegalStateException()
          .isThrownBy(a.fleet::undrain)
          .withMessage("expected a drained node, got: a, which is shutting down");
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
