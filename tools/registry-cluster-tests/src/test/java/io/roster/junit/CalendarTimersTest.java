package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.Scripted.Message;
import io.roster.worker.MissedTicks;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code scheduleCron}, and the choice for missed ticks. */
class CalendarTimersTest {

  private static final String HOURLY = "0 * * * *";

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type =
      words.perId.withRetries(2, Duration.ofSeconds(1));
  private final TestCluster cluster = TestCluster.start(2, RosterCluster.DATABASE, type);
  private final Instant start =
      cluster.clock().instant().truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(1));
  private final WorkerRef<Message> worker = cluster.worker(type, "1");
  private final AtomicBoolean isBroken = new AtomicBoolean();

  /** Adds the minutes from the start to its due time. */
  private final Message tick =
      words.tell(
          turn -> {
            if (isBroken.get()) {
              Scripted.fail(turn);
            }
            turn.words()
                .add(
                    ""
                        + Duration.between(start, turn.worker().dueTime().orElseThrow())
                            .toMinutes());
          });

  @BeforeEach
  void beginAtAFullHour() {
    cluster.advance(Duration.between(cluster.clock().instant(), start));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void cron(WorkerContext context, String expression, MissedTicks missed) {
    context.scheduleCron("k", expression, ZoneOffset.UTC, missed, tick);
  }

  private void outage(int minutes) {
    cluster
        .nodes()
        .forEach(
            node -> {
              var _ = node.fleet().drain();
            });
    cluster.advance(Duration.ofMinutes(minutes));
    cluster.restartAll();
  }

  @ParameterizedTest
  @CsvSource({
    "true, ALL, 60 120 180 240 300",
    "true, LATEST, 60 240 300",
    "false, ALL, 60 120 180 240 300",
    "false, LATEST, 60 240 300"
  })
  void after_an_outage_a_timer_handles_all_ticks_or_the_latest(
      boolean isCron, MissedTicks missed, String expected) {
    words.onStart =
        isCron
            ? (it, _) -> cron(it, HOURLY, missed)
            : (it, _) -> it.scheduleEvery("k", Duration.ofHours(1), missed, tick);
    assertThat(words.read(worker)).isEmpty();
    cluster.advance(Duration.ofMinutes(70));

    outage(200);
    cluster.advance(Duration.ofMinutes(40));

    assertThat(String.join(" ", words.read(worker))).isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource
  void a_failed_tick_does_not_end_the_series(MissedTicks missed) {
    words.run(worker, it -> cron(it, HOURLY, missed));
    isBroken.set(true);
    cluster.advance(Duration.ofMinutes(130));
    isBroken.set(false);
    cluster.advance(Duration.ofMinutes(60));

    assertThat(cluster.node().fleet().retryDeadLetters(type)).isEqualTo(2);
    cluster.settle();
    assertThat(words.read(worker)).containsExactly("180", "60", "120");
  }

  @Test
  void a_new_expression_covers_the_overdue_time_and_repeats_none() {
    words.run(worker, it -> it.scheduleEvery("k", Duration.ofHours(1), tick));
    cluster.advance(Duration.ofMinutes(70));
    words.onStart = (it, _) -> cron(it, "0,30 * * * *", MissedTicks.ALL);

    outage(100);

    assertThat(words.read(worker)).containsExactly("60", "120", "150");
  }

  @Test
  void a_delay_at_the_start_replaces_a_calendar_timer() {
    words.run(worker, it -> cron(it, HOURLY, MissedTicks.ALL));
    words.onStart =
        (it, seen) -> {
          if (seen.isEmpty()) {
            it.schedule("k", Duration.ofMinutes(5), tick);
          }
        };
    cluster.restartAll();
    assertThat(words.read(worker)).isEmpty();

    cluster.advance(Duration.ofHours(2));

    assertThat(words.read(worker)).containsExactly("5");
  }

  @Test
  void a_calendar_timer_among_many_others_is_stored_and_cancelled() throws Exception {
    words.run(
        worker,
        it -> IntStream.range(0, 500).forEach(i -> it.schedule("t" + i, Duration.ofDays(9), tick)));
    words.run(worker, it -> cron(it, HOURLY, MissedTicks.ALL));
    assertThat(Rows.find(cluster, type.nameOf("1")).orElseThrow().mail().byteAt(0)).isZero();
    cluster.restartAll();
    cluster.advance(Duration.ofHours(1));

    words.run(worker, it -> it.cancel("k"));
    cluster.advance(Duration.ofHours(1));

    assertThat(words.read(worker)).containsExactly("60");
    assertThat(Rows.find(cluster, type.nameOf("1")).orElseThrow().mail().byteAt(0))
        .as("the mark that locks out the second release")
        .isNotZero();
  }

  @Test
  void a_bad_expression_fails_the_handler_that_sets_it() {
    var result = words.call(worker, turn -> cron(turn.worker(), "0 9 30 2 *", MissedTicks.ALL));

    assertThat(Scripted.failureOf(result).toString()).contains("0 9 30 2 *", "matches no time");
  }
}
