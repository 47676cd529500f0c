package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.Scripted.Message;
import io.roster.worker.JobType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that fail in unusual ways. */
class JobFailuresTest {

  private static final class Mute extends RuntimeException {
    @Override
    public String getMessage() {
      throw new Mute();
    }
  }

  private static final class Blank extends RuntimeException {
    @Override
    @SuppressWarnings({"NullAway", "ToStringReturnsNull", "OverrideThrowableToString"})
    public String toString() {
      return null;
    }
  }

  private static final class Rootless extends RuntimeException {
    @Override
    public synchronized Throwable getCause() {
      throw new IllegalStateException();
    }
  }

  private static final AtomicBoolean IS_LIBRARY_MISSING = new AtomicBoolean();

  record Order(long number) {
    Order {
      if (IS_LIBRARY_MISSING.get()) {
        throw new NoClassDefFoundError("a/Validator");
      }
    }
  }

  private final ScriptedJob jobs = new ScriptedJob();

  /** The results of a job that throws, and of the next job for the only place. */
  private List<String> resultsAfter(RuntimeException thrown) {
    var job =
        jobs.type(
                (_, input) -> {
                  if (input.equals("bad")) {
                    throw thrown;
                  }
                  return input;
                })
            .withRunningMax(1)
            .withRetries(2, Duration.ofSeconds(1));
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "bad", "good");
      cluster.advance(Duration.ofSeconds(5));
      return jobs.results(cluster, "ada").stream().sorted().toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"message", "text", "cause", "message of cause", "message of suppressed"})
  void an_exception_with_a_broken_method_is_an_ordinary_failure(String broken) {
    RuntimeException thrown =
        switch (broken) {
          case "message" -> new Mute();
          case "text" -> new Blank();
          case "cause" -> new Rootless();
          case "message of cause" -> new IllegalStateException("declined", new Mute());
          default -> {
            var outer = new IllegalStateException("declined");
            outer.addSuppressed(new Mute());
            yield outer;
          }
        };

    List<String> results = resultsAfter(thrown);

    assertThat(results).hasSize(2).endsWith("good");
    assertThat(results.getFirst()).startsWith("bad failed: " + thrown.getClass().getName());
    assertThat(jobs.attemptsOf("bad")).hasSize(2);
  }

  @Test
  void a_long_message_is_cut_for_the_worker_and_the_log() {
    try (var log = new NodeLog()) {
      List<String> results = resultsAfter(new IllegalStateException("\0\ud800".repeat(50_000)));

      assertThat(results).hasSize(2).map(String::length).allMatch(it -> it < 10_000);
      assertThat(log.linesWith("failed"))
          .isNotEmpty()
          .map(String::length)
          .allMatch(it -> it < 10_000);
    }
  }

  @Test
  void an_input_whose_class_cannot_be_linked_uses_no_attempt() {
    var job =
        JobType.of(
                "order",
                Order.class,
                Message.class,
                (it, _) -> jobs.words.add("attempt " + it.attempt()),
                (_, reason) -> jobs.words.add(reason))
            .withRetries(1, Duration.ofSeconds(1));
    var order = new Order(1);
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, jobs.owners, job)) {
      IS_LIBRARY_MISSING.set(true);
      jobs.words.run(cluster.worker(jobs.owners, "ada"), it -> it.startJob(job, order));
      cluster.advance(Duration.ofSeconds(5));
      assertThat(ScriptedJob.counts(cluster.node()).unreadable()).isOne();

      IS_LIBRARY_MISSING.set(false);
      cluster.restartAll();

      assertThat(jobs.awaitResults(cluster, "ada", 1)).containsExactly("attempt 1");
    } finally {
      IS_LIBRARY_MISSING.set(false);
    }
  }

  @Test
  void outcomes_during_a_long_outage_of_the_database_are_stored_after_it() {
    var gate = new Scripted.Gate();
    var job =
        jobs.type(
                (_, input) -> {
                  gate.pass();
                  return "got " + Integer.parseInt(input);
                })
            .withRetries(1, Duration.ofSeconds(1));
    var store = new FailingDatabase(TestStore.SHARDS);
    try (var cluster = store.start(TestCluster.optionsOf(1, false), jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "1", "x");
      ScriptedJob.until(() -> jobs.attempts.size() == 2);

      store.setAway(true);
      gate.open();
      cluster.advance(Duration.ofMinutes(7));
      store.setAway(false);
      cluster.advance(Duration.ofSeconds(30));

      assertThat(jobs.awaitResults(cluster, "ada", 2)).hasSize(2).contains("got 1");
      assertThat(jobs.attemptsOf("1")).hasSize(1);
    }
  }

  @Test
  void a_job_that_is_dropped_while_it_runs_ends_without_a_message_or_a_retry() {
    var gate = new Scripted.Gate();
    var job =
        jobs.type(
                (_, input) -> {
                  gate.pass();
                  return "got " + Integer.parseInt(input);
                })
            .withRunningMax(2);
    try (var cluster = TestCluster.start(1, jobs.owners, job)) {
      jobs.start(cluster, "ada", job, "1", "x");
      ScriptedJob.until(() -> jobs.attempts.size() == 2);
      assertThat(jobs.attempts).allMatch(it -> cluster.node().fleet().stop("job.work/" + it.key()));

      gate.open();
      jobs.start(cluster, "ada", job, "2");
      jobs.awaitResults(cluster, "ada", 1);
      cluster.advance(Duration.ofSeconds(10));

      assertThat(jobs.results(cluster, "ada")).containsExactly("got 2");
      assertThat(jobs.attempts).hasSize(3);
    }
  }
}
