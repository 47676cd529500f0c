package io.roster.junit;

import static org.awaitility.Awaitility.await;

import io.roster.junit.Scripted.Message;
import io.roster.node.RosterNode;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.host.job.JobCounts;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** Jobs that record their attempts, and workers that collect the results as words. */
final class ScriptedJob {

  /** {@code node} is that of the job's process. */
  record Attempt(String input, int number, String key, String node) {}

  final Scripted words = new Scripted();
  final WorkerType<List<String>, Message, String> owners = words.perId;
  final List<Attempt> attempts = new CopyOnWriteArrayList<>();

  /** The owner adds what {@code body} returns, or the failure. */
  JobType<String, Message> type(JobType.Body<String, String> body) {
    return JobType.of(
        "work",
        String.class,
        Message.class,
        (job, input) -> {
          String thread = Thread.currentThread().getName();
          String node = thread.substring(thread.indexOf('@') + 1);
          attempts.add(new Attempt(input, job.attempt(), job.key(), node));
          return words.add(body.run(job, input));
        },
        (input, reason) -> words.add(input + " failed: " + reason));
  }

  void start(TestCluster cluster, String owner, JobType<String, ?> type, String... inputs) {
    words.run(
        cluster.worker(owners, owner),
        it -> List.of(inputs).forEach(input -> it.startJob(type, input)));
  }

  List<String> results(TestCluster cluster, String owner) {
    return words.read(cluster.worker(owners, owner));
  }

  /** The cluster does not wait for a job that has been blocked. */
  List<String> awaitResults(TestCluster cluster, String owner, int count) {
    settleUntil(cluster, () -> results(cluster, owner).size() >= count);
    return results(cluster, owner);
  }

  List<Attempt> attemptsOf(String input) {
    return attempts.stream().filter(it -> it.input.equals(input)).toList();
  }

  static JobCounts counts(RosterNode node) {
    return ((NodeFleet) node.fleet()).admin().jobCounts().getFirst();
  }

  static void settleUntil(TestCluster cluster, Callable<Boolean> condition) {
    until(
        () -> {
          cluster.settle();
          return condition.call();
        });
  }

  static void until(Callable<Boolean> condition) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Scripted.TIMEOUT)
        .until(condition);
  }
}
