package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.roster.core.identity.ProcessName;
import io.roster.junit.Scripted.Message;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.export.Exporter;
import io.roster.node.fleet.internal.export.Importer;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.shard.Ring;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code WorkerContext.schedule} is stored with the state, and wakes the worker. */
class DurableTimersTest {

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type = words.perId;

  private void run(TestCluster cluster, String id, Consumer<WorkerContext> action) {
    words.run(cluster.worker(type, id), action);
  }

  /** Adds the time since {@code start} at which it is handled. */
  private Message stamp(Instant start) {
    return words.tell(
        turn -> turn.words().add(Duration.between(start, turn.worker().now()).toString()));
  }

  private static Instant now(TestCluster cluster) {
    return Instant.ofEpochMilli(cluster.clock().millis());
  }

  @Test
  void a_month_fires_the_timers_of_idle_workers_on_time() {
    try (var cluster = TestCluster.start(3, type)) {
      Message stamp = stamp(now(cluster));
      run(cluster, "once", it -> it.schedule("k", Duration.ofMinutes(10), stamp));
      run(cluster, "weekly", it -> it.scheduleEvery("k", Duration.ofDays(7), stamp));
      run(cluster, "later", it -> it.schedule("k", Duration.ofDays(31), stamp));
      cluster.advance(Duration.ofMinutes(5));
      assertThat(Rows.runs(cluster, type.nameOf("once"))).isFalse();

      cluster.advance(Duration.ofDays(30));

      assertThat(words.read(cluster.worker(type, "once"))).containsExactly("PT10M");
      assertThat(words.read(cluster.worker(type, "weekly")))
          .containsExactly("PT168H", "PT336H", "PT504H", "PT672H");
      assertThat(words.read(cluster.worker(type, "later"))).isEmpty();
    }
  }

  @Test
  void among_many_nodes_one_reads_the_timers_and_another_takes_over() {
    var database = new FailingDatabase(64);
    List<String> ids = IntStream.range(0, 40).mapToObj(String::valueOf).toList();
    try (var cluster = database.start(TestCluster.optionsOf(8, false), type)) {
      Message stamp = stamp(now(cluster));
      ids.forEach(id -> run(cluster, id, it -> it.scheduleEvery("k", Duration.ofHours(1), stamp)));
      cluster.advance(Duration.ofSeconds(3_599));

      // The protocols' clock also follows real time, so a stalled machine adds passes.
      await()
          .atMost(Scripted.TIMEOUT)
          .pollInSameThread()
          .untilAsserted(
              () -> {
                database.dueIdsRead.set(0);
                cluster.skip(Duration.ofSeconds(10));
                assertThat(database.dueIdsRead).hasValueBetween(5L * ids.size(), 15L * ids.size());
              });

      cluster.advance(Duration.ofMinutes(10));
      var ring =
          new Ring(Maps.toMap(cluster.nodes().stream().map(it -> it.id().name()).toList(), _ -> 1));
      cluster.kill(ring.owner(new ProcessName("due#0")).orElseThrow().value());
      cluster.advance(Duration.ofHours(1));
      ids.forEach(
          id -> assertThat(words.read(cluster.worker(type, id))).containsExactly("PT1H", "PT2H"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void a_timer_is_not_read_again_for_each_one_that_follows(int nodes) {
    var database = new FailingDatabase(64);
    try (var cluster = database.start(TestCluster.optionsOf(nodes, false), type)) {
      for (int i = 0; i < 100; i++) {
        Duration delay = Duration.ofHours(1).plusMillis(10L * i);
        run(cluster, "id" + i, it -> it.schedule("k", delay, words.add("rung")));
      }
      cluster.advance(Duration.ofSeconds(3_590));
      long start = System.nanoTime();

      cluster.advance(Duration.ofSeconds(20));

      // Each second of real time adds a pass.
      long passes = 15 + Duration.ofNanos(System.nanoTime() - start).toSeconds();
      assertThat(database.dueIdsRead).hasValueBetween(100L, 100 * passes);
      assertThat(words.read(cluster.worker(type, "id99"))).containsExactly("rung");
    }
  }

  @Test
  void timers_fire_once_after_kills_and_moves() {
    List<String> ids = IntStream.range(0, 30).mapToObj(String::valueOf).toList();
    try (var cluster = TestCluster.start(3, type)) {
      Message stamp = stamp(now(cluster));
      ids.forEach(id -> run(cluster, id, it -> it.schedule("k", Duration.ofMinutes(1), stamp)));

      cluster.kill("a");
      var _ = cluster.addNode();
      cluster.advance(Duration.ofHours(1));

      ids.forEach(id -> assertThat(words.read(cluster.worker(type, id))).containsExactly("PT1M"));
    }
  }

  @Test
  void a_key_replaces_and_cancels_and_a_failed_handler_sets_nothing() {
    try (var cluster = TestCluster.start(1, type)) {
      run(cluster, "1", it -> it.schedule("replaced", Duration.ofHours(1), words.add("old")));
      run(cluster, "1", it -> it.schedule("replaced", Duration.ofHours(2), words.add("new")));
      run(cluster, "1", it -> it.schedule("cancelled", Duration.ofHours(1), words.add("no")));
      run(
          cluster,
          "1",
          it ->
              assertThat(List.of(it.cancel("cancelled"), it.cancel("cancelled")))
                  .containsExactly(true, false));
      var _ =
          words.call(
              cluster.worker(type, "1"),
              turn -> {
                turn.worker().schedule("failed", Duration.ofHours(1), words.add("no"));
                var _ = turn.worker().cancel("replaced");
                Scripted.fail(turn);
              });

      cluster.advance(Duration.ofDays(1));

      assertThat(words.read(cluster.worker(type, "1"))).containsExactly("new");
    }
  }

  @Test
  void missed_ticks_are_all_handled_in_order_with_their_due_times() {
    try (var cluster = TestCluster.start(1, type)) {
      Instant start = now(cluster);
      Message tick =
          words.tell(
              turn ->
                  turn.words()
                      .add(
                          Duration.between(start, turn.worker().dueTime().orElseThrow())
                              .toString()));

      run(
          cluster,
          "1",
          it -> it.scheduleEvery("k", start.minusSeconds(150), Duration.ofMinutes(1), tick));
      cluster.advance(Duration.ofMinutes(1));

      assertThat(words.read(cluster.worker(type, "1")))
          .containsExactly("PT-2M-30S", "PT-1M-30S", "PT-30S", "PT30S");
    }
  }

  @Test
  void a_period_that_each_start_sets_keeps_its_times() {
    try (var cluster = TestCluster.start(1, type)) {
      Message stamp = stamp(now(cluster));
      words.onStart = (worker, _) -> worker.scheduleEvery("k", Duration.ofHours(1), stamp);
      var _ = cluster.node().fleet().start("words/1", type, "");

      cluster.advance(Duration.ofMinutes(150));

      assertThat(words.read(cluster.worker(type, "1"))).containsExactly("PT1H", "PT2H");
    }
  }

  @Test
  void a_start_does_not_put_off_a_delay_or_bring_back_ticks() {
    try (var cluster = TestCluster.start(1, type)) {
      Instant start = now(cluster);
      Message stamp = stamp(start);
      words.onStart =
          (worker, _) -> {
            worker.schedule("delay", Duration.ofMinutes(100), stamp);
            worker.scheduleEvery("ticks", start.plusSeconds(3_600), Duration.ofHours(1), stamp);
          };
      var _ = cluster.node().fleet().start("words/1", type, "");

      cluster.advance(Duration.ofMinutes(150));

      assertThat(words.read(cluster.worker(type, "1"))).containsExactly("PT1H", "PT1H40M", "PT2H");
    }
  }

  /** Adds the label and the hours from {@code start} to its due time. */
  private Message tick(String label, Instant start) {
    return words.tell(
        turn ->
            turn.words()
                .add(
                    label
                        + Duration.between(start, turn.worker().dueTime().orElseThrow())
                            .toHours()));
  }

  @Test
  void a_changed_timer_does_not_repeat_handled_time_until_it_is_cancelled() {
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, type)) {
      Instant start = now(cluster);
      run(cluster, "1", it -> it.scheduleEvery("k", start, Duration.ofHours(3), tick("a", start)));
      cluster.advance(Duration.ofHours(4));
      run(cluster, "1", it -> it.scheduleEvery("k", start, Duration.ofHours(3), tick("b", start)));
      cluster.advance(Duration.ofHours(3));
      run(cluster, "1", it -> it.scheduleEvery("k", start, Duration.ofDays(9), tick("no", start)));
      cluster.restartAll();
      run(cluster, "1", it -> it.scheduleEvery("k", start, Duration.ofHours(2), tick("c", start)));
      cluster.advance(Duration.ofHours(2));
      run(cluster, "1", it -> it.cancel("k"));
      run(cluster, "1", it -> it.scheduleEvery("k", start, Duration.ofDays(1), tick("d", start)));
      cluster.advance(Duration.ofHours(1));

      assertThat(words.read(cluster.worker(type, "1")))
          .containsExactly("a0", "a3", "b6", "c8", "d0");
    }
  }

  @Test
  void a_start_with_the_same_period_and_phase_keeps_due_ticks_and_their_retries() {
    try (var cluster = TestCluster.start(1, type.withRetries(2, Duration.ofMinutes(150)))) {
      Instant start = now(cluster);
      Duration hour = Duration.ofHours(1);
      var failedIds = new CopyOnWriteArrayList<String>();
      Scripted.Script failFirstTick =
          turn -> {
            Duration due = Duration.between(start, turn.worker().dueTime().orElseThrow());
            if (due.equals(hour)) {
              failedIds.add(turn.worker().messageId().orElseThrow());
              Scripted.fail(turn);
            }
            turn.words().add(due.toString());
          };
      // Each start names the next full hour, and has another message.
      words.onStart =
          (worker, _) -> {
            long next = Duration.between(start, worker.now()).toHours() + 1;
            worker.scheduleEvery(
                "k", start.plus(hour.multipliedBy(next)), hour, words.tell(failFirstTick));
          };
      run(cluster, "1", _ -> {});

      cluster.advance(Duration.ofMinutes(270));

      assertThat(words.read(cluster.worker(type, "1"))).containsExactly("PT2H", "PT3H", "PT4H");
      assertThat(failedIds).hasSize(2).containsOnly(failedIds.getFirst());
    }
  }

  @Test
  void a_timer_does_not_fire_before_a_time_between_two_milliseconds() {
    try (var cluster = TestCluster.start(1, type)) {
      Instant start = cluster.clock().instant();
      Message stamp = stamp(start);
      run(cluster, "1", it -> it.schedule("whole", start.plusSeconds(1), stamp));
      run(cluster, "1", it -> it.schedule("between", start.plusSeconds(1).plusNanos(1), stamp));

      cluster.advance(Duration.ofSeconds(2));

      assertThat(words.read(cluster.worker(type, "1"))).containsExactly("PT1S", "PT1.001S");
    }
  }

  @Test
  void a_declared_worker_has_durable_timers_too() {
    var declared = words.declared;
    try (var cluster = TestCluster.start(2, declared)) {
      var _ = cluster.node().fleet().start("clock", declared, "");
      Message stamp = stamp(now(cluster));
      cluster
          .worker(declared, "clock")
          .cast(words.tell(turn -> turn.worker().schedule("k", Duration.ofHours(3), stamp)));

      cluster.kill(cluster.nodeOf("clock"));
      cluster.advance(Duration.ofHours(4));

      assertThat(words.read(cluster.worker(declared, "clock"))).containsExactly("PT3H");
    }
  }

  @Test
  void a_tick_that_keeps_failing_becomes_a_dead_letter_and_the_next_one_follows() throws Exception {
    var attempts = new AtomicInteger();
    Message tick =
        words.tell(
            turn -> {
              if (attempts.incrementAndGet() <= 2) {
                Scripted.fail(turn);
              }
              turn.words().add("tick");
            });
    try (var cluster = TestCluster.start(1, type.withRetries(2, Duration.ofMinutes(10)))) {
      run(cluster, "1", it -> it.scheduleEvery("k", Duration.ofHours(1), tick));

      cluster.advance(Duration.ofMinutes(150));

      assertThat(attempts).hasValue(3);
      assertThat(words.read(cluster.worker(type, "1"))).containsExactly("tick");
      assertThat(Rows.mail(cluster, type.nameOf("1")).dead())
          .extracting(DeadLetter::source)
          .containsExactly("timer k");
    }
  }

  @Test
  void a_deletion_ends_the_timers() {
    try (var cluster = TestCluster.start(1, type)) {
      run(cluster, "1", it -> it.schedule("k", Duration.ofHours(1), words.add("no")));

      var _ = cluster.node().fleet().stop(type.nameOf("1"));
      cluster.advance(Duration.ofDays(1));

      assertThat(cluster.node().exists(type, "1")).isFalse();
    }
  }

  @Test
  void a_freeze_holds_timers_and_an_import_continues_them() throws Exception {
    try (var from = TestCluster.start(2, type);
        var to = TestCluster.start(1, type)) {
      run(
          from,
          "1",
          it ->
              it.schedule(
                  "k",
                  Duration.ofSeconds(30),
                  words.tell(turn -> turn.worker().send(type, "2", words.add("sent")))));
      ExportAccess access = ((NodeFleet) from.node().fleet()).admin().exports();
      access.setFrozen(true);
      var _ = access.awaitAgreement();
      from.advance(Duration.ofMinutes(1));
      var file = new ByteArrayOutputStream();
      new Exporter(access, true).writeTo(file, "test");
      assertThat(from.node().exists(type, "2")).isFalse();

      var _ =
          new Importer(((NodeFleet) to.node().fleet()).admin().exports())
              .insert(new ByteArrayInputStream(file.toByteArray()), false);
      access.setFrozen(false);

      for (TestCluster cluster : List.of(from, to)) {
        cluster.advance(Duration.ofHours(1));
        assertThat(words.read(cluster.worker(type, "2"))).containsExactly("sent");
      }
    }
  }
}
