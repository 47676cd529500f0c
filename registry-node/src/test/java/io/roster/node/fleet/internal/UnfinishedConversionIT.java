package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.wire.FleetWire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node in a cluster whose nodes of release 7 convert the workers of release 1. */
@Timeout(60)
final class UnfinishedConversionIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ProcessName NAME = new ProcessName("w");

  @ParameterizedTest
  @ValueSource(strings = {"WAITING", "CONVERTING", "FORCED"})
  void a_node_runs_no_worker_and_stops_with_the_remedy(String marker) {
    try (var tallies = new TallyFleet(Duration.ofSeconds(1), List.of())) {
      tallies.cluster.conversionMarker = Optional.of(() -> Optional.of(marker));
      var node = tallies.cluster.start("a");

      assertThat(node.fleet.admin().refusal())
          .succeedsWithin(TIMEOUT)
          .asString()
          .contains(marker, "Run release 7");
      assertThat(node.fleet.start(NAME, "tally", ""))
          .isEqualTo(new WorkerStart.Pending("this node is still joining its cluster"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"FRESH", "DONE"})
  void a_start_waits_until_the_marker_allows_it(String marker) {
    try (var tallies = new TallyFleet(Duration.ofSeconds(1), List.of())) {
      var stored = new AtomicReference<Optional<String>>(Optional.empty());
      tallies.cluster.conversionMarker = Optional.of(stored::get);
      var node = tallies.cluster.start("a");
      assertThat(node.fleet.start(NAME, "tally", "")).isInstanceOf(WorkerStart.Pending.class);

      stored.set(Optional.of(marker));

      await().atMost(TIMEOUT).until(() -> node.names.whereis(NAME).isPresent());
      assertThat(node.fleet.admin().refusal()).isNotDone();
    }
  }

  @Test
  void a_node_that_has_begun_later_and_apart_stops_when_it_meets_the_conversion() {
    try (var tallies = new TallyFleet()) {
      var first = tallies.cluster.start("a");
      var later = tallies.cluster.start("b");
      var frame = FleetWire.encode(new FleetMessage.Converting());

      later.sendFleetFrame(first, frame);
      first.sendFleetFrame(later, frame);

      assertThat(later.fleet.admin().refusal())
          .succeedsWithin(TIMEOUT)
          .asString()
          .contains("node a", "Run release 7");
      assertThat(first.fleet.admin().refusal()).isNotDone();
    }
  }
}
