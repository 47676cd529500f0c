package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.supervisor.Restart;
import io.roster.net.codec.MessageTypes;
import io.roster.node.LogLines;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.host.report.ActivationReports;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** First starts, and restarts after all nodes were stopped. */
@Timeout(60)
final class WorkerStartIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ProcessName NAME = new ProcessName("one");
  private static final ProcessName OTHER = new ProcessName("other");

  @TempDir private Path folder;

  /** The state type is Object, so the problem appears only when the first state is encoded. */
  private static final class Anything implements GenServer<Object, String> {
    @Override
    public Init<Object> init(ProcessContext self) {
      return Init.ok(new AtomicInteger());
    }

    @Override
    public Next<Object> handle(String message, Object state) {
      return Next.proceed(state);
    }
  }

  private FleetCluster cluster(WorkerType<?, ?, ?>... types) {
    return new FleetCluster(
        MessageTypes.builder().register("tally", Tally.Message.class).build(),
        FleetCluster.options(FleetOptions.START_TIMEOUT, Optional.of(folder)),
        fleet -> {
          for (var type : types) {
            fleet.register(type);
          }
        });
  }

  @Test
  void a_worker_whose_first_state_cannot_be_stored_does_not_start() {
    var type = WorkerType.of("any", Anything.class, String.class, (_, _) -> new Anything());
    try (var cluster = cluster(type)) {
      assertThat(cluster.start("a").fleet.start(NAME, "any", ""))
          .isInstanceOfSatisfying(
              WorkerStart.Failed.class,
              failed ->
                  assertThat(failed.reason())
                      .contains(
                          "its state cannot be stored",
                          "got: java.util.concurrent.atomic.AtomicInteger"));
    }
  }

  @Test
  void a_worker_whose_first_start_fails_leaves_nothing_in_the_store() throws Exception {
    try (var cluster = cluster(Tally.type())) {
      Node a = cluster.start("a");

      assertThat(a.fleet.start(NAME, "tally", "throw")).isInstanceOf(WorkerStart.Failed.class);

      assertThat(a.workers().headers()).isEmpty();
    }
  }

  @Test
  void a_worker_of_the_last_run_starts_again_even_if_its_first_attempt_fails() {
    runOnce(Tally.type());
    var attempts = new AtomicInteger();
    var type =
        WorkerType.of(
            "tally",
            Tally.class,
            String.class,
            (_, args) -> new Tally(attempts.getAndIncrement() == 0 ? "throw" : args));

    try (var cluster = cluster(type)) {
      Node a = startAndAcceptLoss(cluster);

      await().atMost(TIMEOUT).until(() -> attempts.get() > 1 && a.names.whereis(NAME).isPresent());
      assertThat(attempts).hasValueGreaterThan(1);
    }
  }

  @Test
  void a_temporary_worker_of_the_last_run_does_not_start_again() {
    var type = Tally.type().withRestart(Restart.TEMPORARY);
    runOnce(type);

    try (var cluster = cluster(type)) {
      Node a = startAndAcceptLoss(cluster);
      a.fleet.start(OTHER, "tally", "").orElseThrow();

      await().atMost(TIMEOUT).until(() -> !a.fleet.isDesired(NAME));
      assertThat(a.fleet.stats().started()).isOne();
    }
  }

  @Test
  void the_state_of_a_temporary_worker_is_deleted_after_its_node_has_failed() throws Exception {
    try (var tallies =
        new TallyFleet(TIMEOUT, List.of(Tally.type("once").withRestart(Restart.TEMPORARY)))) {
      Node a = tallies.cluster.start("a");
      a.fleet.start(NAME, "once", "").orElseThrow();
      Node b = tallies.cluster.start("b", 0);
      await()
          .atMost(TIMEOUT)
          .until(() -> b.fleet.isDesired(NAME) && b.names.whereis(NAME).isPresent());

      await().atMost(TIMEOUT).until(() -> b.workers().exists("once", NAME));

      tallies.cluster.kill(a);
      tallies.cluster.start("c");

      await().atMost(TIMEOUT).until(() -> !b.fleet.isDesired(NAME));
      assertThat(b.workers().exists("once", NAME)).isFalse();
    }
  }

  @Test
  void a_worker_that_is_stopped_before_it_has_run_has_not_lost_its_state() {
    try (var cluster = cluster(Tally.type());
        var log = new LogLines(ActivationReports.class)) {
      Node a = cluster.start("a", 0);
      var _ = a.fleet.startAsync(NAME, "tally", "");
      await().atMost(TIMEOUT).until(() -> a.fleet.isDesired(NAME));

      a.fleet.stop(NAME);

      await().atMost(TIMEOUT).until(() -> !a.fleet.isDesired(NAME));
      await().atMost(TIMEOUT).until(() -> a.userProcesses().isEmpty());
      assertThat(log.all()).isEmpty();
    }
  }

  private static Node startAndAcceptLoss(FleetCluster cluster) {
    Node a = cluster.start("a");
    await().atMost(TIMEOUT).until(() -> a.fleet.isDesired(NAME));
    a.fleet.acceptLoss();
    return a;
  }

  private void runOnce(WorkerType<?, ?, ?> type) {
    try (var cluster = cluster(type)) {
      Node a = cluster.start("a");
      a.fleet.start(NAME, "tally", "").orElseThrow();
      assertThat(a.fleet.drainToLeave()).succeedsWithin(TIMEOUT);
    }
  }
}
