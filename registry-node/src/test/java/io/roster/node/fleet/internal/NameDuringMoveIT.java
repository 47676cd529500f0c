package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The global name of a worker whose new process is slow to start. */
@Timeout(120)
final class NameDuringMoveIT {

  private static final ProcessName NAME = new ProcessName("w");
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private final AtomicInteger starts = new AtomicInteger();
  private final CompletableFuture<Boolean> mayStartAgain = new CompletableFuture<>();
  private final TallyFleet tallies =
      new TallyFleet(
          TIMEOUT, List.of(WorkerType.of("slow", Tally.class, String.class, (_, _) -> create())));

  @AfterEach
  void close() {
    mayStartAgain.complete(true);
    tallies.close();
  }

  @Test
  void the_name_stays_until_the_new_process_has_started() {
    Node clients = startMove();
    Optional<Pid> before = clients.names.whereis(NAME);

    await()
        .during(Duration.ofSeconds(3))
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(clients.names.whereis(NAME)).isPresent().isEqualTo(before));
    var call = TallyLoad.server(clients, NAME).<Integer>ask(replyTo -> new Tally.Add(7, replyTo));
    mayStartAgain.complete(true);

    assertThat(call.await(TIMEOUT).orElseThrow()).isOne();
    tallies.awaitPlaced(clients, List.of(NAME));
  }

  @Test
  void the_name_is_released_if_the_new_process_cannot_start() {
    Node clients = startMove();

    mayStartAgain.complete(false);

    await().atMost(TIMEOUT).until(() -> clients.names.whereis(NAME).isEmpty());
  }

  /** Returns a node without workers, when the worker's new process waits to start. */
  private Node startMove() {
    Node clients = tallies.cluster.start("clients", 0);
    tallies.cluster.start("a");
    tallies.cluster.awaitWorking();
    var _ = clients.fleet.start(NAME, "slow", "").orElseThrow();
    tallies.awaitPlaced(clients, List.of(NAME));
    Node target = tallies.cluster.start("b", 100);
    await().atMost(TIMEOUT).until(() -> target.fleet.stats().movedIn() > 0 && starts.get() > 1);
    return clients;
  }

  private Tally create() {
    if (starts.incrementAndGet() > 1 && !mayStartAgain.join()) {
      throw new IllegalStateException("cannot start again");
    }
    return new Tally("");
  }
}
