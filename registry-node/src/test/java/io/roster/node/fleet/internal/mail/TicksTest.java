package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.internal.mail.Packed;
import io.roster.worker.MissedTicks;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which ticks the timers of a mailbox have. Times are in milliseconds since the start. */
class TicksTest extends MailboxFixture {
  private static final long MINUTE = 60_000;

  private static TickRule cron(String expression, MissedTicks missed) {
    return TickRule.ofCron(expression, ZoneOffset.UTC, missed);
  }

  private void every(long first, long period) {
    mailbox.timers().schedule("k", START + first, period, TEXT);
    commit();
  }

  private void byCalendar(String expression) {
    mailbox.timers().scheduleCron("k", cron(expression, MissedTicks.ALL), TEXT);
    commit();
  }

  private long due() {
    return mailbox.dueTime().orElseThrow().toEpochMilli() - START;
  }

  /** Moves the clock, and handles all that is due. */
  private List<Long> ticksUntil(long time) {
    host.now = START + time;
    var ticks = new ArrayList<Long>();
    while (ticks.size() < 1_000 && mailbox.takeDue().isPresent()) {
      ticks.add(due());
      commit();
    }
    return ticks;
  }

  @Test
  void a_changed_timer_has_exactly_its_ticks_after_the_last_handled_one() {
    for (long first = -12; first <= 36; first++) {
      for (long period = 1; period <= 12; period++) {
        mailbox = new DurableMailbox(host);
        every(0, 10);
        assertThat(ticksUntil(25)).containsExactly(0L, 10L, 20L);

        every(first, period);

        long step = period;
        assertThat(ticksUntil(60))
            .as("from %d every %d", first, period)
            .isEqualTo(
                Stream.iterate(first, it -> it <= 60, it -> it + step)
                    .filter(it -> it > 20)
                    .toList());
      }
    }
  }

  @Test
  void a_handler_that_sets_its_own_timer_again_does_not_repeat_its_tick() {
    every(0, 10);
    assertThat(mailbox.takeDue()).isPresent();

    every(0, 7);

    assertThat(ticksUntil(15)).containsExactly(7L, 14L);
  }

  @Test
  void handled_time_outlasts_restarts_and_several_changes() {
    every(0, 10);
    assertThat(ticksUntil(20)).hasSize(3);
    every(500, 10);
    restart();

    every(0, 5);

    assertThat(ticksUntil(30)).containsExactly(25L, 30L);
  }

  @Test
  void a_cancel_and_a_single_timer_forget_the_handled_time() {
    every(0, 10);
    assertThat(ticksUntil(10)).hasSize(2);
    assertThat(mailbox.timers().cancel("k")).isTrue();
    assertThat(mailbox.timers().cancel("k")).isFalse();
    every(0, 10);
    assertThat(ticksUntil(10)).containsExactly(0L, 10L);

    every(5, 0);

    assertThat(ticksUntil(100)).containsExactly(5L);
    assertThat(mailbox.handlerMillis()).isZero();
  }

  @Test
  void a_timer_that_skips_missed_ticks_handles_the_latest_and_keeps_its_phase() {
    mailbox.timers().schedule("k", START + 3, 10, TickRule.ofPeriod(MissedTicks.LATEST), TEXT);
    commit();

    assertThat(ticksUntil(2)).isEmpty();
    assertThat(ticksUntil(47)).containsExactly(43L);
    assertThat(ticksUntil(63)).containsExactly(63L);
  }

  @Test
  void a_calendar_timer_that_skips_missed_ticks_handles_the_latest() {
    mailbox.timers().scheduleCron("k", cron("* * * * *", MissedTicks.LATEST), TEXT);
    commit();

    assertThat(ticksUntil(5 * MINUTE + 1)).containsExactly(5 * MINUTE);
    assertThat(ticksUntil(6 * MINUTE)).containsExactly(6 * MINUTE);
  }

  @Test
  void a_changed_calendar_covers_the_overdue_time_and_repeats_no_handled_time() {
    byCalendar("*/2 * * * *");
    assertThat(ticksUntil(2 * MINUTE)).containsExactly(2 * MINUTE);
    byCalendar("* * * * *");
    assertThat(ticksUntil(3 * MINUTE)).containsExactly(3 * MINUTE);
    host.now = START + 7 * MINUTE;

    byCalendar("*/2 * * * *");

    assertThat(ticksUntil(7 * MINUTE)).containsExactly(4 * MINUTE, 6 * MINUTE);
  }

  @Test
  void a_calendar_does_not_cover_the_time_of_an_overdue_single_timer() {
    every(0, 0);
    host.now = START + 5 * MINUTE;

    byCalendar("* * * * *");

    assertThat(ticksUntil(6 * MINUTE)).containsExactly(6 * MINUTE);
  }

  @Test
  void a_failed_tick_is_retried_with_its_id_and_then_gives_way_to_the_next() {
    host.attemptsMax = 3;
    every(0, 100);
    var ids = new HashSet<UUID>();

    for (long time : List.of(0L, 5L, 15L)) {
      assertThat(ticksUntil(time - 1)).isEmpty();
      host.now++;
      assertThat(mailbox.takeDue()).isPresent();
      assertThat(due()).isZero();
      ids.add(mailbox.messageId().orElseThrow());
      assertThat(mailbox.fail("thrown")).isTrue();
    }

    assertThat(host.deadLetters).map(DeadLetter::id).containsExactlyElementsOf(ids);
    assertThat(mailbox.mail().dead()).isEqualTo(host.deadLetters);
    assertThat(ticksUntil(100)).containsExactly(100L);
  }

  @Test
  void the_wait_for_newer_code_uses_up_no_attempt() {
    host.attemptsMax = 2;
    every(0, 10_000 * MINUTE);
    for (int i = 0; i < 30; i++) {
      host.now = mailbox.handlerMillis();
      assertThat(mailbox.takeDue()).isPresent();
      mailbox.failUnknown("unknown");
    }

    host.now = mailbox.handlerMillis();
    assertThat(mailbox.takeDue()).isPresent();
    var _ = mailbox.fail("thrown");

    assertThat(host.deadLetters).isEmpty();
  }

  @Test
  void a_tick_with_an_unknown_message_becomes_a_dead_letter_only_after_a_day() {
    every(0, 10_000 * MINUTE);

    while (host.deadLetters.isEmpty()) {
      host.now = mailbox.handlerMillis();
      assertThat(mailbox.takeDue()).isPresent();
      mailbox.failUnknown("unknown");
    }

    assertThat((host.now - START) / MINUTE).isBetween(24 * 60L, 25 * 60L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"once", "period", "start", "calendar"})
  void a_timer_that_is_set_again_keeps_the_id_and_the_retries_of_its_tick(String kind) {
    Runnable set =
        switch (kind) {
          case "once" -> () -> every(MINUTE, 0);
          case "period" -> () -> every(MINUTE, 100);
          case "calendar" -> () -> byCalendar("* * * * *");
          default -> () -> start(host.now - START + MINUTE, MINUTE, TEXT);
        };
    host.attemptsMax = 2;
    set.run();
    host.now += MINUTE;
    assertThat(mailbox.takeDue()).isPresent();
    UUID id = mailbox.messageId().orElseThrow();
    assertThat(mailbox.fail("thrown")).isTrue();
    restart();

    set.run();

    assertThat(mailbox.takeDue()).isEmpty();
    host.now += 5;
    assertThat(mailbox.takeDue()).isPresent();
    assertThat(mailbox.fail("thrown")).isTrue();
    assertThat(host.deadLetters).map(DeadLetter::id).containsExactly(id);
  }

  private void start(long first, long period, Packed message) {
    mailbox.timers().scheduleAtStart("k", START + first, period, Optional.empty(), message);
    commit();
  }

  @ParameterizedTest(name = "at {0}, from {1} every {2}")
  @CsvSource({
    "0, 100, 100, 100", "0, 0, 100, 100", "0, 200, 100, 200",
    "100, 200, 100, 100", "100, 150, 100, 150", "100, 200, 50, 200"
  })
  void a_start_keeps_a_due_tick_of_its_period_and_phase_and_can_put_off_a_future_one(
      long now, long first, long period, long next) {
    every(100, 100);
    host.now += now;

    start(first, period, text("new"));

    assertThat(mailbox.handlerMillis()).isEqualTo(START + next);
    host.now = START + next;
    assertThat(mailbox.takeDue().orElseThrow().hasValueOf(text("new"))).isTrue();
  }

  @Test
  void all_jobs_have_their_own_keys_and_a_repeated_tick_gives_the_same() {
    every(0, 10);
    mailbox.timers().schedule("twin", START, 10, TEXT);
    commit();
    Mail backup = mailbox.mail();
    host.now += 10;

    List<UUID> keys = keysOfDueTicks();
    mailbox = new DurableMailbox(host);
    mailbox.load(backup);
    host.now += 9;

    assertThat(keys).hasSize(12).doesNotHaveDuplicates().isEqualTo(keysOfDueTicks());
  }

  private List<UUID> keysOfDueTicks() {
    var keys = new ArrayList<UUID>();
    for (int tick = 0; tick < 4; tick++) {
      assertThat(mailbox.takeDue()).isPresent();
      keys.addAll(startThreeJobs());
    }
    return keys;
  }

  private List<UUID> startThreeJobs() {
    var keys = new ArrayList<UUID>();
    for (int job = 0; job < 3; job++) {
      keys.add(mailbox.step().nextJobKey("job.a"));
      mailbox.step().enqueue(OTHER, TEXT);
    }
    commit();
    return keys;
  }

  @Test
  void the_keys_of_other_jobs_differ_and_begin_with_their_time() {
    assertThat(startThreeJobs())
        .doesNotHaveDuplicates()
        .allMatch(key -> key.version() == 7 && key.variant() == 2)
        .allMatch(key -> key.getMostSignificantBits() >>> 16 == START);
  }

  @Test
  void an_undone_handler_changes_no_timer() {
    every(0, 10);
    assertThat(mailbox.takeDue()).isPresent();
    assertThat(mailbox.timers().cancel("k")).isTrue();
    mailbox.timers().schedule("other", START + 5, 0, TEXT);

    assertThat(mailbox.refuse("full")).isTrue();

    assertThat(ticksUntil(999)).doesNotContain(0L);
    assertThat(ticksUntil(1_000)).startsWith(0L, 10L).hasSize(101);
  }

  @Test
  void a_calendar_timer_that_is_set_again_has_the_new_message_with_its_layouts() {
    TickRule rule = cron("* * * * *", MissedTicks.ALL);
    Packed changed = text("changed");
    Packed checked = new Packed(changed.type(), changed.value(), new byte[] {1});
    for (Packed message : List.of(TEXT, changed, checked)) {
      mailbox.timers().scheduleCron("k", rule, message);
      commit();

      assertThat(mailbox.timers().timer("k").orElseThrow().message()).isEqualTo(message);
    }
  }

  @Test
  void a_calendar_timer_that_is_set_again_in_another_zone_follows_that_zone() {
    byCalendar("0 12 * * *");
    long noon = mailbox.handlerMillis();

    mailbox
        .timers()
        .scheduleCron(
            "k", TickRule.ofCron("0 12 * * *", ZoneOffset.ofHours(-1), MissedTicks.ALL), TEXT);
    commit();

    assertThat(mailbox.handlerMillis()).isEqualTo(noon + 60 * MINUTE);
  }
}
