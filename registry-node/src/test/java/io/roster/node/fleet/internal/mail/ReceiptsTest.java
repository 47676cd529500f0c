package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Decision;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which attempts of reliable sends a mailbox runs, and what their senders are told. */
class ReceiptsTest extends MailboxFixture {

  private Post post(long origin, long number, long stamp) {
    return new Post(address(), origin, number, number - 1, stamp, "other", TEXT, 1);
  }

  private Post post(long origin, long number) {
    return post(origin, number, host.now);
  }

  private @Nullable Object answerTo(Post post) {
    return host.answers.get(post.replyTo().alias());
  }

  private void handle(Post post) {
    assertThat(mailbox.admit(post)).isTrue();
    assertThat(answerTo(post)).isNull();
    commit();
    assertThat(answerTo(post)).isEqualTo(Answer.DONE);
  }

  private @Nullable Object fail(Post post) {
    assertThat(mailbox.admit(post)).isTrue();
    assertThat(mailbox.fail("thrown")).isTrue();
    return answerTo(post);
  }

  /** The answer to a post that must not run. */
  private @Nullable Object answer(Post post) {
    assertThat(mailbox.admit(post)).as("it runs").isFalse();
    return answerTo(post);
  }

  @Test
  void the_sends_of_each_origin_run_once_and_in_order() {
    handle(post(7, 1));
    assertThat(answer(post(7, 3))).isEqualTo(Answer.BUSY);
    assertThat(answer(post(8, 2))).isEqualTo(Answer.BUSY);
    handle(post(8, 1));
    handle(post(7, 2));
    restart();

    assertThat(answer(post(7, 1))).isEqualTo(Answer.DONE);
    assertThat(answer(post(7, 2))).isEqualTo(Answer.DONE);
    handle(post(7, 3));
  }

  @Test
  void a_late_copy_does_not_run_when_its_receipt_is_gone() {
    handle(post(7, 1));
    mailbox.onRelease(new Release(7, 1, START + 5, 1));
    host.now += Receipts.GRACE_MILLIS - 1;
    handle(post(8, 1, START));
    host.now++;
    handle(post(9, 1));

    assertThat(mailbox.mail().receipts().origins()).hasSize(2);
    assertThat(answer(post(7, 1, START + 5))).isEqualTo(new Answer(Answer.Kind.STALE, host.now));
    handle(post(10, 1, START + 6));
  }

  @Test
  void a_receipt_lasts_a_year_unless_its_last_send_is_released() {
    handle(post(7, 1));
    handle(post(7, 2));
    mailbox.onRelease(new Release(7, 1, START, 1));
    mailbox.onRelease(new Release(99, 2, START, 1));

    host.now += Duration.ofDays(365).toMillis();
    handle(post(8, 1));

    assertThat(answer(post(7, 2))).isEqualTo(Answer.DONE);
  }

  @Test
  void a_send_that_throws_holds_up_its_successors_until_it_is_a_dead_letter() {
    host.attemptsMax = 3;
    handle(post(7, 1));
    assertThat(fail(post(7, 2))).isEqualTo(new Answer(Answer.Kind.WAIT, 5));
    mailbox.onRelease(new Release(7, 1, START, 1));
    restart();
    host.now += 4;
    assertThat(answer(post(7, 1))).isEqualTo(Answer.DONE);
    assertThat(answer(post(7, 2))).isEqualTo(new Answer(Answer.Kind.WAIT, 1));
    assertThat(answer(post(7, 3))).isEqualTo(Answer.BUSY);
    host.now++;
    assertThat(fail(post(7, 2))).isEqualTo(new Answer(Answer.Kind.WAIT, 10));
    host.now += 10;

    assertThat(fail(post(7, 2))).isEqualTo(Answer.DONE);

    assertThat(host.deadLetters).map(DeadLetter::id).containsExactly(new UUID(7, 2));
    assertThat(answer(post(7, 2))).isEqualTo(Answer.DONE);
    handle(post(7, 3));
  }

  @Test
  void a_refused_send_is_repeated_and_counts_as_no_failure() {
    var post = post(7, 1);
    assertThat(mailbox.admit(post)).isTrue();
    var _ = mailbox.prepare(() -> true);

    assertThat(mailbox.refuse("full")).isTrue();

    assertThat(answerTo(post)).isEqualTo(Answer.BUSY);
    handle(post(7, 1));
  }

  private @Nullable Object decide(UUID letter, boolean isRetry) {
    var decision = new Decision(address(), letter, isRetry);
    mailbox.onDecision(decision);
    return host.answers.get(decision.replyTo().alias());
  }

  @Test
  void a_retried_dead_letter_runs_once_with_its_id_and_stays_if_it_fails_again() {
    var id = new UUID(7, 1);
    var _ = fail(post(7, 1));
    assertThat(mailbox.takeDue()).isEmpty();

    assertThat(decide(id, true)).isEqualTo(Answer.DONE);
    assertThat(mailbox.takeDue()).isPresent();
    assertThat(mailbox.messageId()).contains(id);
    assertThat(mailbox.dueTime()).isEmpty();
    assertThat(mailbox.fail("again")).isTrue();
    assertThat(mailbox.takeDue()).isEmpty();
    assertThat(mailbox.mail().dead())
        .map(it -> it.reason() + it.attempts())
        .containsExactly("again2");

    assertThat(decide(id, true)).isEqualTo(Answer.DONE);
    assertThat(mailbox.takeDue()).isPresent();
    commit();
    assertThat(decide(id, true)).isEqualTo(Answer.MISSING);
  }

  @Test
  void a_discarded_dead_letter_never_runs() {
    var _ = fail(post(7, 1));
    var _ = fail(post(7, 2));

    assertThat(decide(new UUID(7, 2), false)).isEqualTo(Answer.DONE);

    assertThat(mailbox.takeDue()).isEmpty();
    assertThat(mailbox.mail().dead()).map(DeadLetter::id).containsExactly(new UUID(7, 1));
  }

  @Test
  void an_unknown_message_counts_no_attempt_until_it_is_a_day_old() {
    long number = START * 1_000 + 1;

    while (host.deadLetters.isEmpty()) {
      var post = new Post(address(), 7, number, 0, host.now, "other", TEXT, 1);
      assertThat(mailbox.admit(post)).isTrue();
      mailbox.failUnknown("unknown");
      host.now += answerTo(post) instanceof Answer answer ? answer.millis() : 0;
    }

    assertThat(Duration.ofMillis(host.now - START).toMinutes()).isBetween(24 * 60L, 25 * 60L);
  }
}
