package io.roster.junit;

import static io.roster.junit.RosterCluster.DATABASE;
import static io.roster.junit.ScriptedJob.settleUntil;
import static io.roster.junit.ScriptedJob.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.Scripted.Message;
import io.roster.node.config.NodeOptions;
import io.roster.worker.JobType;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the deletion of a worker does to its jobs. */
class JobDeletionTest {

  private static final Duration RETRY = Duration.ofMinutes(10);

  private final ScriptedJob jobs = new ScriptedJob();

  private final JobType<String, Message> failsOnce =
      jobs.type((it, _) -> "got " + Integer.parseInt(it.attempt() == 1 ? "" : "1"))
          .withRetries(2, RETRY);

  private static void delete(TestCluster cluster, String name) {
    var _ = cluster.node().fleet().stop(name);
    cluster.settle();
  }

  private static List<String> pending(TestCluster cluster) {
    var fleet = cluster.node().fleet();
    return fleet.ids(fleet.type("job.work").orElseThrow(), "", "", 100);
  }

  @Test
  void a_job_that_outlives_its_worker_creates_the_id_again() {
    var job = failsOnce.withKeepOnDelete();
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "");
      delete(cluster, "words/ada");

      cluster.advance(RETRY);

      assertThat(jobs.results(cluster, "ada")).containsExactly("got 1");
    }
  }

  @Test
  void a_handler_cannot_start_a_job_that_its_own_exit_would_cancel() {
    try (var cluster = TestCluster.start(1, jobs.owners, failsOnce)) {
      Scripted.Script farewell =
          turn -> {
            var _ = turn.worker().startJob(failsOnce, "");
            Scripted.replyWords(turn);
          };

      var result =
          cluster
              .worker(jobs.owners, "ada")
              .<List<String>>call(
                  reply -> new Scripted.Last(jobs.words.ask(reply, farewell)), Scripted.TIMEOUT);

      assertThat(Scripted.failureOf(result)).asString().contains("withKeepOnDelete");
    }
  }

  @Test
  void the_dead_letters_of_timers_and_jobs_end_with_their_worker() {
    var isBroken = new AtomicBoolean(true);
    Message message =
        jobs.words.tell(
            turn -> {
              if (isBroken.get()) {
                Scripted.fail(turn);
              }
              turn.words().add("back");
            });
    var job = JobType.of("work", String.class, Message.class, (_, _) -> message, (_, _) -> message);
    try (var cluster = TestCluster.start(1, jobs.owners.withRetries(1, RETRY), job)) {
      jobs.start(cluster, "ada", job, "");
      jobs.words.run(cluster.worker(jobs.owners, "ada"), it -> it.schedule("k", RETRY, message));
      cluster.advance(RETRY.multipliedBy(2));
      delete(cluster, "words/ada");
      isBroken.set(false);

      var _ = cluster.node().fleet().retryDeadLetters(jobs.owners);
      cluster.settle();

      assertThat(cluster.node().exists(jobs.owners, "ada")).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", DATABASE})
  void a_deletion_ends_the_jobs_of_that_worker_only(String store) {
    var job = failsOnce;
    try (var cluster = TestCluster.start(2, store, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "ada", "ada");
      jobs.start(cluster, "bob", job, "bob");
      cluster.settle();

      delete(cluster, "words/ada");

      assertThat(pending(cluster)).hasSize(1);
      cluster.advance(RETRY);
      assertThat(cluster.node().exists(jobs.owners, "ada")).isFalse();
      assertThat(Rows.runs(cluster, jobs.owners.nameOf("ada"))).isFalse();
      assertThat(jobs.attemptsOf("ada")).hasSize(2);
      assertThat(jobs.results(cluster, "bob")).containsExactly("got 1");
    }
  }

  @Test
  void a_job_that_was_not_yet_created_does_not_run_for_the_next_worker_with_the_id() {
    var job = jobs.type((_, input) -> input).withRole("late");
    try (var cluster = TestCluster.start(1, DATABASE, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "old");
      delete(cluster, "words/ada");
      jobs.start(cluster, "ada", job, "new");

      cluster.addNode(NodeOptions.loopback("z").withRoles(List.of("late")));

      settleUntil(cluster, () -> !jobs.attempts.isEmpty() && pending(cluster).isEmpty());
      assertThat(jobs.awaitResults(cluster, "ada", 1)).containsExactly("new");
      assertThat(jobs.attempts).hasSize(1);
    }
  }

  @Test
  void a_deletion_interrupts_a_running_attempt() {
    var isInterrupted = new CompletableFuture<Boolean>();
    var job =
        jobs.type(
            (_, input) -> {
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException _) {
                isInterrupted.complete(true);
              }
              return input;
            });
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "");
      until(() -> jobs.attempts.size() == 1);

      delete(cluster, "words/ada");

      settleUntil(cluster, isInterrupted::isDone);
      cluster.advance(RETRY);
      assertThat(cluster.node().exists(jobs.owners, "ada")).isFalse();
    }
  }

  @Test
  void the_jobs_of_a_worker_that_does_not_reply_leave_the_places_to_others() throws Exception {
    var first = new Scripted.Gate();
    var handler = new Scripted.Gate();
    var job =
        jobs.type(
                (_, input) -> {
                  first.pass();
                  return input;
                })
            .withRunningMax(1);
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "ada", "ada", "ada", "ada");
      first.awaitEntered();
      settleUntil(cluster, () -> pending(cluster).size() == 4);
      cluster.worker(jobs.owners, "ada").cast(jobs.words.tell(_ -> handler.pass()));
      handler.awaitEntered();
      try {
        first.open();

        jobs.start(cluster, "bob", job, Collections.nCopies(20, "bob").toArray(String[]::new));

        assertThat(jobs.awaitResults(cluster, "bob", 20)).hasSize(20);
        assertThat(jobs.attemptsOf("ada")).hasSize(1);
      } finally {
        handler.open();
      }
      var _ = jobs.results(cluster, "ada");
      cluster.advance(Duration.ofSeconds(15));
      assertThat(jobs.awaitResults(cluster, "ada", 4)).hasSize(4);
    }
  }

  @Test
  void a_result_on_its_way_does_not_bring_the_worker_back() {
    Message refused = jobs.words.tell(Scripted::fail);
    var job = JobType.of("work", String.class, Message.class, (_, _) -> refused, (_, _) -> refused);
    try (var cluster = TestCluster.start(1, jobs.owners.withRetries(3, RETRY), job)) {
      jobs.start(cluster, "ada", job, "");
      cluster.settle();

      delete(cluster, "words/ada");

      cluster.advance(RETRY.multipliedBy(2));
      assertThat(cluster.node().exists(jobs.owners, "ada")).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", DATABASE})
  void the_jobs_of_a_declared_worker_end_with_it(String store) {
    var job = failsOnce;
    try (var cluster = TestCluster.start(1, store, jobs.words.declared, job)) {
      var _ = cluster.node().fleet().start("head", jobs.words.declared, "");
      jobs.words.run(cluster.worker(jobs.words.declared, "head"), it -> it.startJob(job, ""));
      cluster.settle();

      delete(cluster, "head");

      cluster.advance(RETRY);
      settleUntil(cluster, () -> pending(cluster).isEmpty());
      assertThat(jobs.attempts).hasSize(1);
    }
  }
}
