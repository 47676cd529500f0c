package io.roster.junit;

import static io.roster.junit.RosterCluster.DATABASE;
import static io.roster.junit.ScriptedJob.counts;
import static io.roster.junit.ScriptedJob.settleUntil;
import static io.roster.junit.ScriptedJob.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.core.internal.scheduler.Dispatcher;
import io.roster.junit.Scripted.Message;
import io.roster.junit.ScriptedJob.Attempt;
import io.roster.node.fleet.internal.host.job.JobCounts;
import io.roster.worker.JobType;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which jobs get the places and the threads of a node, and for how long. */
class JobPlacesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ScriptedJob jobs = new ScriptedJob();

  /** A join ignores interrupts. */
  private final CompletableFuture<String> reply = new CompletableFuture<>();

  private final JobType<String, Message> hanging =
      jobs.type((_, input) -> input.equals("hangs") ? reply.join() : input)
          .withRunningMax(1)
          .withTimeout(TIMEOUT)
          .withRetries(1, Duration.ofSeconds(1));

  @AfterEach
  void endThreads() {
    reply.complete("late");
  }

  private static String[] copies(int count, String input) {
    return Collections.nCopies(count, input).toArray(String[]::new);
  }

  @Test
  void an_attempt_has_failed_at_its_timeout_and_keeps_its_place() {
    try (var log = new NodeLog();
        var cluster = TestCluster.start(1, jobs.owners, hanging)) {
      jobs.start(cluster, "ada", hanging, "hangs");
      until(() -> jobs.attempts.size() == 1);
      jobs.start(cluster, "ada", hanging, "quick");

      cluster.advance(TIMEOUT.plusSeconds(10));

      String failure =
          "hangs failed: java.util.concurrent.TimeoutException: no result within PT30S";
      assertThat(jobs.results(cluster, "ada")).containsExactly(failure);
      assertThat(counts(cluster.node())).isEqualTo(new JobCounts("job.work", 1, 0, 1, 0, true));
      assertThat(log.linesWith("job.work: no job can start")).isNotEmpty();
      reply.complete("late");
      assertThat(jobs.awaitResults(cluster, "ada", 2)).containsExactly(failure, "quick");
    }
  }

  @Test
  void a_late_result_spares_the_job_its_retry() {
    var job = hanging.withRetries(2, Duration.ofHours(1));
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "hangs");
      until(() -> jobs.attempts.size() == 1);
      cluster.advance(TIMEOUT);

      reply.complete("late");

      assertThat(jobs.awaitResults(cluster, "ada", 1)).containsExactly("late");
      cluster.advance(Duration.ofHours(1));
      assertThat(jobs.attempts).hasSize(1);
    }
  }

  @Test
  void up_to_a_hundred_attempts_are_abandoned_at_their_timeout() {
    var job = hanging.withRunningMax(60).withAbandonAtTimeout();
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, copies(170, "hangs"));

      for (int started : new int[] {60, 120, 160}) {
        settleUntil(cluster, () -> jobs.attempts.size() == started);
        cluster.advance(TIMEOUT);
      }

      assertThat(jobs.results(cluster, "ada")).hasSize(160);
      assertThat(counts(cluster.node())).isEqualTo(new JobCounts("job.work", 10, 0, 160, 0, true));
    }
  }

  @Test
  void a_timeout_ends_a_read_from_a_socket() throws Exception {
    assumeTrue(Dispatcher.ON_CARRIERS);
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var job =
          jobs.type(
                  (_, _) -> {
                    try (var socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
                      return "got " + socket.getInputStream().read();
                    }
                  })
              .withTimeout(TIMEOUT)
              .withRetries(1, Duration.ofSeconds(1));
      try (var cluster = TestCluster.start(1, jobs.owners, job)) {
        jobs.start(cluster, "ada", job, "");
        until(() -> jobs.attempts.size() == 1);

        cluster.advance(TIMEOUT);

        settleUntil(cluster, () -> counts(cluster.node()).timedOut() == 0);
        assertThat(jobs.results(cluster, "ada")).singleElement().asString().contains("PT30S");
      }
    }
  }

  @Test
  void jobs_that_never_yield_their_threads_do_not_delay_workers() {
    int count = Math.min(200, 8 * Runtime.getRuntime().availableProcessors() + 4);
    var job = jobs.type((_, _) -> holdCarrier()).withRunningMax(count);
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, copies(count, ""));

      until(() -> jobs.attempts.size() == count);

      assertThat(jobs.results(cluster, "bob")).isEmpty();
      reply.complete("");
      assertThat(jobs.awaitResults(cluster, "ada", count)).hasSize(count);
    }
  }

  private String holdCarrier() {
    while (!reply.isDone()) {
      Thread.onSpinWait();
    }
    return "";
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void workers_take_turns(boolean afterRestart) {
    try (var cluster = TestCluster.start(1, DATABASE, jobs.owners, hanging)) {
      jobs.start(cluster, "first", hanging, "hangs");
      until(() -> jobs.attempts.size() == 1);
      jobs.start(cluster, "large", hanging, copies(20, "bulk"));
      cluster.advance(Duration.ofSeconds(1));
      jobs.start(cluster, "small", hanging, "one");
      cluster.settle();
      if (afterRestart) {
        cluster.restartAll();
      }

      reply.complete("");

      jobs.awaitResults(cluster, "large", 20);
      assertThat(jobs.attempts.subList(0, 4)).map(Attempt::input).contains("one");
    }
  }

  @Test
  void a_retry_goes_to_the_back() {
    var isFirst = new AtomicBoolean(true);
    var job =
        jobs.type(
                (_, input) ->
                    isFirst.getAndSet(false) ? "" + Integer.parseInt(input) : reply.join())
            .withRunningMax(1)
            .withRetries(2, Duration.ofSeconds(20));
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      for (String input : new String[] {"fails", "second", "third"}) {
        jobs.start(cluster, "ada", job, input);
        cluster.advance(Duration.ofSeconds(1));
      }
      cluster.advance(Duration.ofSeconds(20));

      reply.complete("");

      jobs.awaitResults(cluster, "ada", 3);
      assertThat(jobs.attempts)
          .map(Attempt::input)
          .containsExactly("fails", "second", "third", "fails");
    }
  }
}
