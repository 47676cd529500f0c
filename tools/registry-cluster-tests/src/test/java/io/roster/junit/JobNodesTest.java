package io.roster.junit;

import static io.roster.junit.RosterCluster.DATABASE;
import static io.roster.junit.ScriptedJob.settleUntil;
import static io.roster.junit.ScriptedJob.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.Scripted.Gate;
import io.roster.junit.Scripted.Message;
import io.roster.junit.ScriptedJob.Attempt;
import io.roster.node.config.NodeOptions;
import io.roster.worker.JobType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Running jobs whose nodes fail, leave and join. */
class JobNodesTest {

  private final ScriptedJob jobs = new ScriptedJob();
  private final Gate gate = new Gate();

  private final JobType<String, Message> slow =
      jobs.type(
              (_, input) -> {
                gate.pass();
                return input;
              })
          .withRetries(1, Duration.ofSeconds(1));

  @Test
  void a_job_is_given_up_after_three_crashes_and_runs_alone_before_the_third() {
    var job =
        jobs.type(
                (it, input) -> {
                  if (input.equals("poison") || it.attempt() < 3) {
                    new CountDownLatch(1).await();
                  }
                  return input;
                })
            .withRetries(1, Duration.ofSeconds(1));
    var other =
        JobType.of(
            "other",
            String.class,
            Message.class,
            (_, it) -> jobs.words.add(it),
            (_, it) -> jobs.words.add(it));
    try (var cluster = TestCluster.start(1, DATABASE, jobs.owners, job, other)) {
      jobs.start(cluster, "ada", job, "a", "poison", "b");
      for (int count : List.of(3, 6)) {
        settleUntil(cluster, () -> jobs.attempts.size() == count);
        cluster.restartAll();
      }
      settleUntil(cluster, () -> jobs.attemptsOf("poison").size() == 3);
      jobs.start(cluster, "bob", other, "later");
      cluster.settle();
      assertThat(jobs.results(cluster, "bob")).isEmpty();

      cluster.restartAll();

      assertThat(jobs.awaitResults(cluster, "ada", 3))
          .containsExactlyInAnyOrder("a", "b", "poison failed: 3 attempts ended with their node");
      assertThat(jobs.attemptsOf("poison")).map(Attempt::number).containsExactly(1, 2, 3);
      assertThat(jobs.awaitResults(cluster, "bob", 1)).containsExactly("later");
    }
  }

  @Test
  void an_attempt_that_outlasts_a_leave_does_not_count() {
    var options =
        List.of("a", "b").stream()
            .map(it -> NodeOptions.loopback(it).withDrainTimeout(Duration.ofSeconds(2)))
            .toList();
    try (var cluster = TestCluster.start(options, jobs.owners, slow)) {
      jobs.start(cluster, "ada", slow, "x");
      until(() -> jobs.attempts.size() == 1);

      cluster.leave(jobs.attempts.getFirst().node());
      gate.open();

      assertThat(jobs.awaitResults(cluster, "ada", 1)).containsExactly("x");
      assertThat(jobs.attempts).map(Attempt::number).containsExactly(1, 1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_drain_waits_for_running_attempts(int nodes) {
    try (var cluster = TestCluster.start(nodes, DATABASE, jobs.owners, slow)) {
      jobs.start(cluster, "ada", slow, "x");
      until(() -> jobs.attempts.size() == 1);
      var fleet = cluster.node(jobs.attempts.getFirst().node()).fleet();

      var drained = fleet.drain();
      cluster.advance(Duration.ofSeconds(2));
      assertThat(drained).isNotDone();
      gate.open();
      settleUntil(cluster, drained::isDone);

      cluster.restartAll();
      assertThat(jobs.awaitResults(cluster, "ada", 1)).containsExactly("x");
      assertThat(jobs.attempts).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", DATABASE})
  void a_join_does_not_repeat_running_attempts(String store) {
    String[] inputs = IntStream.range(0, 16).mapToObj(String::valueOf).toArray(String[]::new);
    try (var cluster = TestCluster.start(1, store, jobs.owners, slow)) {
      jobs.start(cluster, "ada", slow, inputs);
      until(() -> jobs.attempts.size() == 16);

      cluster.addNode();
      cluster.advance(Duration.ofSeconds(15));
      gate.open();

      assertThat(jobs.awaitResults(cluster, "ada", 16)).containsExactlyInAnyOrder(inputs);
      assertThat(jobs.attempts).hasSize(16);
    }
  }
}
