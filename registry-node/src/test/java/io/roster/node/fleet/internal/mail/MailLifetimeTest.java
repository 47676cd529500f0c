package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.Packed;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When stored mail wakes its worker, and what outlasts a deletion, an expiry or a split. */
class MailLifetimeTest extends MailboxFixture {

  private void timer(String key, long due) {
    mailbox.timers().schedule(key, due, 0, TEXT);
    commit();
  }

  private void send() {
    mailbox.step().enqueue(OTHER, TEXT);
    commit();
  }

  private void deadLetter(long origin) {
    assertThat(mailbox.admit(new Post(address(), origin, 1, 0, START, "other", TEXT, 1))).isTrue();
    assertThat(mailbox.fail("thrown")).isTrue();
  }

  @Test
  void an_idle_worker_wakes_for_its_first_timer_and_at_once_for_a_send() {
    assertThat(mailbox.mail().dueMillis(false)).isZero();
    timer("late", START + 20);
    timer("early", START + 10);
    assertThat(mailbox.mail().dueMillis(false)).isEqualTo(START + 10);

    send();

    assertThat(mailbox.mail().dueMillis(false)).isEqualTo(Mail.AT_ONCE);
  }

  @Test
  void a_worker_expires_a_whole_span_after_its_last_use_and_few_uses_need_a_write() {
    host.expiry = Optional.of(Duration.ofSeconds(1));
    var versions = new HashSet<Mail>();

    for (int i = 0; i < 1_000; i++) {
      host.now++;
      mailbox.touch(true);
      versions.add(mailbox.mail());
      assertThat(mailbox.mail().endMillis(false) - host.now).isBetween(1_000L, 1_100L);
    }

    assertThat(versions).hasSize(10);
    long end = mailbox.mail().dueMillis(false);
    host.now += 500;
    mailbox.touch(false);
    assertThat(mailbox.mail().endMillis(false)).isEqualTo(end);
    host.expiry = Optional.empty();
    mailbox.touch(true);
    assertThat(mailbox.mail().endMillis(false)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"timer", "send", "dead letter"})
  void a_worker_with_a_stored_message_does_not_expire(String kind) {
    host.expiry = Optional.of(Duration.ofSeconds(1));
    switch (kind) {
      case "timer" -> timer("k", START + 5_000);
      case "send" -> send();
      default -> deadLetter(7);
    }

    mailbox.touch(true);

    assertThat(mailbox.mail().endMillis(false)).isZero();
  }

  @Test
  void a_deletion_ends_the_timers_and_keeps_the_sends_and_dead_letters() {
    timer("k", START);
    assertThat(mailbox.mail().remains(START)).isEmpty();
    send();
    deadLetter(7);

    Mail rest = mailbox.mail().remains(Long.MAX_VALUE).orElseThrow();

    assertThat(rest.timers()).isEmpty();
    assertThat(rest.outbox().entries()).hasSize(1);
    assertThat(rest.dead()).hasSize(1);
  }

  @Test
  void a_merge_keeps_each_timer_and_dead_letter_once_and_repeats_no_send_of_the_other_side() {
    timer("both", START + 1);
    timer("theirs", START + 2);
    deadLetter(7);
    deadLetter(8);
    send();
    Mail other = mailbox.mail();
    mailbox = new DurableMailbox(host);
    timer("both", START + 3);
    deadLetter(7);

    mailbox.merge(other);
    mailbox.merge(other);

    assertThat(mailbox.mail().timers())
        .map(it -> it.dueMillis() - START)
        .containsExactlyInAnyOrder(3L, 2L);
    assertThat(mailbox.mail().dead())
        .map(DeadLetter::to)
        .containsExactlyInAnyOrder(Optional.empty(), Optional.empty(), Optional.of(OTHER));
    assertThat(mailbox.mail().outbox().entries()).isEmpty();
  }

  @Test
  void only_a_step_that_adds_work_needs_room_and_a_chain_of_sends_can_always_drain() {
    Packed large = text("x".repeat(10_000));
    mailbox.timers().schedule("k", START, 0, large);
    assertThat(grownWork()).isBetween(10_000L, 10_500L);
    assertThat(relay(7, large)).isZero();
    assertThat(relay(8, large)).isBetween(30_000L, 31_500L);

    assertThat(mailbox.takeDue()).isPresent();
    assertThat(grownWork()).isZero();
    assertThat(grownWork()).isZero();
  }

  private long relay(long origin, Packed message) {
    assertThat(mailbox.admit(new Post(address(), origin, 1, 0, START, "other", message, 1)))
        .isTrue();
    assertThat(mailbox.receivedBytes()).isEqualTo(message.bytes());
    assertThat(mailbox.isSending()).isFalse();
    mailbox.step().enqueue(OTHER, message);
    return grownWork();
  }

  private long grownWork() {
    var _ = mailbox.prepare(() -> true);
    long bytes = mailbox.grownWorkBytes();
    mailbox.commit();
    return bytes;
  }

  @Test
  void timers_sends_and_dead_letters_all_count_towards_the_size_of_the_mail() {
    Packed large = text("x".repeat(10_000));
    mailbox.timers().schedule("k", START + 1, 0, large);
    mailbox.step().enqueue(OTHER, large);
    commit();
    assertThat(mailbox.admit(new Post(address(), 1, 1, 0, START, "other", large, 1))).isTrue();
    assertThat(mailbox.fail("thrown")).isTrue();

    assertThat(mailbox.mail().bytes()).isBetween(30_000L, 31_000L);
  }

  @Test
  void the_summary_of_a_row_tells_whether_it_has_sends_and_when_its_timer_is_due() {
    StoredWork idle = StoredWork.of(mailbox.mail(), 0);
    timer("k", START + 100);
    send();
    StoredWork busy = StoredWork.of(mailbox.mail(), 0);

    assertThat(idle.hasSends()).isFalse();
    assertThat(idle.hasTimerBy(Long.MAX_VALUE)).isFalse();
    assertThat(busy.hasSends()).isTrue();
    assertThat(busy.hasTimerBy(START + 99)).isFalse();
    assertThat(busy.hasTimerBy(START + 100)).isTrue();
  }
}
