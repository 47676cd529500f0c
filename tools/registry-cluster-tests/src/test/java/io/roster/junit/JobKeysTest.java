package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.junit.Scripted.Message;
import io.roster.worker.JobType;
import io.roster.worker.MissedTicks;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The key of a job follows from its cause, so a restore does not change it. */
class JobKeysTest {

  private static final int JOBS = 9;

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type = words.perId;

  /** The key of each input. */
  private final Map<String, String> keys = new ConcurrentHashMap<>();

  private final List<String> keysOfAllRuns = new CopyOnWriteArrayList<>();

  private final JobType<String, Message> job =
      JobType.<String, Message>of(
              "work",
              String.class,
              Message.class,
              (it, input) -> {
                keys.put(input, it.key());
                keysOfAllRuns.add(it.key());
                return switch (input) {
                  case "succeeds" -> starting("after a result");
                  case "delays" -> running(worker -> delay(worker, "after a result"));
                  case "fails" -> throw new IllegalStateException("declined");
                  default -> words.add(input);
                };
              },
              (_, _) -> starting("after a failure"))
          .withRetries(1, Duration.ofSeconds(1));

  private volatile List<String> customers = List.of("ada", "bob");

  private Message running(Consumer<WorkerContext> action) {
    return words.tell(turn -> action.accept(turn.worker()));
  }

  private Message starting(String input) {
    return running(it -> it.startJob(job, input));
  }

  private void bill(WorkerContext run) {
    Instant due = run.dueTime().orElseThrow();
    customers.forEach(id -> run.send(type, id, starting(id)));
    run.send(type, "ada", starting("ada again"));
    run.send(type, "eve", running(it -> it.send(type, "joe", starting("succeeds"))));
    run.send(
        type, "eve", running(it -> it.schedule("k", Duration.ofMinutes(1), starting("fails"))));
    run.send(type, "kim", running(it -> repeatFrom(due, it)));
    run.send(type, "run", starting("own"));
  }

  private void repeatFrom(Instant due, WorkerContext worker) {
    worker.scheduleEvery("k", due, Duration.ofDays(300), MissedTicks.ALL, starting("repeating"));
  }

  private Map<String, String> keysOfTheRun(TestCluster cluster) {
    keys.clear();
    await()
        .atMost(Scripted.TIMEOUT)
        .until(
            () -> {
              cluster.advance(Duration.ofHours(2));
              return keys.size() == JOBS;
            });
    return Map.copyOf(keys);
  }

  @Test
  void a_restore_keeps_the_keys_through_ticks_sends_and_results() throws Exception {
    try (var source = TestCluster.start(1, type, job);
        var restored = TestCluster.start(1, RosterCluster.DATABASE, type, job)) {
      Message tick = running(this::bill);
      words.run(source.worker(type, "run"), it -> it.schedule("k", Duration.ofHours(1), tick));
      source.settle();
      FreezeTest.setFrozen(source, true);
      var _ = FreezeTest.copy(FreezeTest.exporter(source), restored);
      FreezeTest.setFrozen(source, false);

      Map<String, String> first = keysOfTheRun(source);
      customers = customers.reversed();

      assertThat(keysOfTheRun(restored)).isEqualTo(first);
      assertThat(first.values()).doesNotHaveDuplicates();
    }
  }

  private void delay(WorkerContext worker, String input) {
    worker.schedule(input, Duration.ofHours(3), starting(input));
  }

  @Test
  void a_later_restore_keeps_the_keys_through_the_delays_of_repeating_ticks_and_results()
      throws Exception {
    try (var source = TestCluster.start(1, type, job);
        var restored = TestCluster.start(1, RosterCluster.DATABASE, type, job)) {
      Message tick =
          running(
              it -> {
                delay(it, "after a tick");
                it.schedule("time", it.now().plusSeconds(60), starting("at a time"));
                it.startJob(job, "delays");
              });
      words.run(
          source.worker(type, "run"),
          it -> it.scheduleEvery("k", it.now().plusSeconds(3_600), Duration.ofDays(300), tick));
      source.settle();
      restored.advance(Duration.ofDays(5));
      FreezeTest.setFrozen(source, true);
      var _ = FreezeTest.copy(FreezeTest.exporter(source), restored);
      FreezeTest.setFrozen(source, false);

      ScriptedJob.until(
          () -> {
            List.of(source, restored).forEach(it -> it.advance(Duration.ofHours(2)));
            return keysOfAllRuns.size() >= 8;
          });

      assertThat(keysOfAllRuns.stream().distinct()).hasSize(4);
    }
  }

  /** Sets a timer whose job's input is its due time, and that then sets the next one. */
  private void chargeMonthly(WorkerContext worker) {
    worker.schedule(
        "k",
        Duration.ofDays(30),
        running(
            it -> {
              it.startJob(job, it.dueTime().orElseThrow().toString());
              chargeMonthly(it);
            }));
  }

  @Test
  void after_a_restore_a_timer_for_another_time_gives_its_job_another_key() throws Exception {
    try (var source = TestCluster.start(1, type, job);
        var restored = TestCluster.start(1, RosterCluster.DATABASE, type, job)) {
      words.run(source.worker(type, "run"), this::chargeMonthly);
      source.settle();
      restored.advance(Duration.ofDays(70));
      FreezeTest.setFrozen(source, true);
      var _ = FreezeTest.copy(FreezeTest.exporter(source), restored);
      FreezeTest.setFrozen(source, false);

      source.advance(Duration.ofDays(61));
      ScriptedJob.settleUntil(restored, () -> !words.read(restored.worker(type, "run")).isEmpty());
      restored.advance(Duration.ofDays(31));

      ScriptedJob.until(() -> keys.size() == 3);
      assertThat(keys.values()).doesNotHaveDuplicates();
    }
  }
}
