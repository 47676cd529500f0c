package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.transport.Feature;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Starts and stops of one worker while frames are lost or the store is slow. */
@Timeout(60)
final class NameOfWorkerIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ProcessName NAME = new ProcessName("one");

  @Test
  void a_worker_that_is_stopped_while_its_node_fails_is_deleted() throws Exception {
    try (var tallies = new TallyFleet()) {
      Node a = tallies.cluster.start("a", 0);
      Node b = tallies.cluster.start("b");
      a.fleet.start(NAME, "tally", "").orElseThrow();
      tallies.cluster.loses = (_, frame) -> frame.feature() == Feature.FLEET;

      a.fleet.stop(NAME);
      tallies.cluster.kill(b);

      await().atMost(TIMEOUT).until(() -> a.workers().headers().isEmpty());
      assertThat(a.workers().exists("tally", NAME)).isFalse();
    }
  }

  @Test
  void a_start_right_after_a_stop_returns_the_new_process() {
    try (var tallies = new TallyFleet()) {
      Node a = tallies.cluster.start("a", 0);
      Node b = tallies.cluster.start("b");
      Pid before = a.fleet.start(NAME, "tally", "").orElseThrow();
      tallies.cluster.loses =
          (node, frame) -> node.equals(b) && FleetCluster.contains(frame, ShardTraffic.Names.class);

      a.fleet.stop(NAME);
      var start = a.fleet.startAsync(NAME, "tally", "");

      await()
          .atMost(TIMEOUT)
          .until(() -> b.names.whereis(NAME).filter(pid -> !pid.equals(before)).isPresent());
      tallies.cluster.loses = (_, _) -> false;
      assertThat(start.join().orElseThrow()).isEqualTo(b.names.whereis(NAME).orElseThrow());
    }
  }

  @Test
  void one_of_two_concurrent_starts_returns_already_desired() {
    try (var tallies = new TallyFleet()) {
      Node a = tallies.cluster.start("a");
      Node b = tallies.cluster.start("b");
      tallies.startAll(a, 4);
      tallies.cluster.delays = (_, _) -> true;

      var starts =
          List.of(a.fleet.startAsync(NAME, "tally", "1"), b.fleet.startAsync(NAME, "tally", "2"));
      tallies.cluster.delays = (_, _) -> false;

      assertThat(starts)
          .extracting(start -> start.join().getClass().getSimpleName())
          .containsExactlyInAnyOrder("Started", "AlreadyDesired");
    }
  }
}
