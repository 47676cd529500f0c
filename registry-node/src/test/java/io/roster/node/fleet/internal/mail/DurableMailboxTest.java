package io.roster.node.fleet.internal.mail;

import static io.roster.node.fleet.internal.mail.FakeMailboxHost.KEYS_KEPT;
import static io.roster.node.fleet.internal.mail.FakeMailboxHost.OUTBOX_MAX;
import static io.roster.node.fleet.internal.mail.FakeMailboxHost.START;
import static io.roster.node.fleet.internal.mail.FakeMailboxHost.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Decision;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.store.PatchBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DurableMailboxTest {

  private static final Packed TEXT = text("text");
  private static final Addressee OTHER = new Addressee("other", "");

  @AutoClose private final ProcessSystem system = ProcessSystem.local("mailbox");
  private final FakeMailboxHost host = new FakeMailboxHost(this::address);
  private final DurableMailbox mailbox = new DurableMailbox(host);
  private long aliases;

  private <R> ReplyTo<R> address() {
    return ReplyTo.of(system, new Alias(system.node(), ++aliases));
  }

  private OnceCall call(long caller, boolean isRepeat, String key) {
    return new OnceCall(caller, 1, 1, List.of(), START + 30_000, isRepeat, key, "", address(), 0);
  }

  private Post post(String sender, long origin, long stamp) {
    return new Post(address(), origin, 1, 0, stamp, sender, TEXT, 1);
  }

  private @Nullable Object answerTo(OnceCall call) {
    return host.answers.get(call.replyTo().alias());
  }

  /** Ends a handler. Returns why it was refused. */
  private Optional<String> finish() {
    var _ = mailbox.prepare(() -> true);
    Optional<String> excess = mailbox.fullOutbox().or(mailbox::excess);
    excess.ifPresentOrElse(mailbox::refuse, mailbox::commit);
    return excess;
  }

  private void reply(OnceCall call, String value) {
    mailbox.onReply(call.replyTo().alias(), value);
    assertThat(finish()).isEmpty();
  }

  private Optional<String> send(Addressee to, int count) {
    IntStream.range(0, count).forEach(_ -> mailbox.step().enqueue(to, TEXT));
    return finish();
  }

  @Test
  void a_call_that_was_answered_by_its_key_does_not_run_when_the_key_has_expired() {
    var first = call(1, false, "key");
    assertThat(mailbox.admit(first, false)).isTrue();
    reply(first, "paid");
    assertThat(mailbox.admit(call(2, true, "key"), false)).isFalse();

    host.now += KEYS_KEPT;
    var delayed = call(2, false, "key");

    assertThat(mailbox.admit(delayed, false)).isFalse();
    assertThat(answerTo(delayed)).isEqualTo("paid");
    assertThat(mailbox.admit(call(3, false, "key"), false)).isTrue();
  }

  @Test
  void a_deferred_reply_reaches_a_second_call_with_the_key() {
    var first = call(1, false, "key");
    var second = call(2, false, "key");
    assertThat(mailbox.admit(first, false)).isTrue();
    assertThat(finish()).isEmpty();
    assertThat(mailbox.admit(second, false)).isFalse();

    reply(first, "paid");

    assertThat(answerTo(second)).isEqualTo("paid");
  }

  @Test
  void a_delayed_attempt_does_not_run_after_a_repeat_has_thrown() {
    assertThat(mailbox.admit(call(1, true, "key"), false)).isTrue();
    assertThat(mailbox.fail("thrown")).isTrue();

    assertThat(mailbox.admit(call(1, false, "key"), false)).isFalse();
    assertThat(mailbox.admit(call(2, false, "key"), false)).isTrue();
  }

  @Test
  void a_worker_that_was_created_again_fails_the_calls_that_the_deleted_one_owed() {
    assertThat(mailbox.admit(call(1, false, ""), false)).isTrue();
    assertThat(finish()).isEmpty();
    mailbox.load(mailbox.mail().remains(START).orElseThrow());
    var repeat = call(1, true, "");

    assertThat(mailbox.admit(repeat, false)).isFalse();

    assertThat(answerTo(repeat)).isInstanceOf(OnceCall.Failed.class);
  }

  @Test
  void a_sender_with_a_slow_clock_catches_up_with_a_bound_that_keeps_rising() {
    assertThat(send(OTHER, 1)).isEmpty();
    mailbox.send();
    long lead = 30_000;
    host.posts.remove().done().accept(new Answer(Answer.Kind.STALE, host.now + lead));

    host.now += 2_000;
    host.runNextTask();
    mailbox.send();

    assertThat(host.posts.remove().post().stampMillis())
        .isGreaterThan(host.now + lead)
        .isEqualTo(mailbox.mail().outbox().stampMillis());
  }

  @Test
  void a_deleted_row_lasts_until_the_slowest_clock_refuses_late_copies() {
    assertThat(mailbox.admit(post("other", 7, START))).isTrue();
    assertThat(finish()).isEmpty();
    mailbox.onRelease(new Release(7, 1, START, 1));

    host.now = mailbox.mail().endMillis(true) - Mail.SKEW_MILLIS;
    mailbox.load(Mail.NONE);

    assertThat(mailbox.admit(post("other", 7, START))).isFalse();
  }

  @Test
  void a_full_outbox_refuses_a_call_that_sends_but_takes_a_reliable_send() {
    assertThat(send(OTHER, OUTBOX_MAX)).isEmpty();

    assertThat(mailbox.admit(call(1, false, ""), false)).isTrue();
    assertThat(send(OTHER, 1)).hasValue("its outbox is full: 2 sends are not confirmed by other");
    assertThat(mailbox.admit(post("third", 7, START))).isTrue();
    assertThat(send(OTHER, 1)).isEmpty();
  }

  @Test
  void a_full_outbox_limits_neither_other_receivers_nor_the_handler_of_a_reliable_send() {
    assertThat(send(OTHER, 100 * OUTBOX_MAX)).isEmpty();

    assertThat(send(new Addressee("healthy", ""), 1)).isEmpty();
    assertThat(mailbox.admit(post("third", 7, START))).isTrue();
    assertThat(send(OTHER, 1)).isEmpty();
  }

  private String takeDue() {
    return mailbox.takeDue().map(it -> new String(it.value(), UTF_8)).orElse("none");
  }

  @Test
  void a_refused_timer_yields_but_no_timer_overtakes_it_to_the_same_receiver() {
    List.of("first", "second", "quiet")
        .forEach(key -> mailbox.timers().schedule(key, START, 0, text(key)));
    assertThat(send(OTHER, OUTBOX_MAX)).isEmpty();
    mailbox.send();

    assertThat(takeDue()).isEqualTo("first");
    assertThat(send(OTHER, 1)).isPresent();
    host.posts.forEach(it -> it.done().accept(Answer.DONE));
    assertThat(takeDue()).isEqualTo("second");
    assertThat(send(OTHER, 1)).isPresent();
    assertThat(takeDue()).isEqualTo("quiet");
    assertThat(finish()).isEmpty();
    assertThat(takeDue()).isEqualTo("none");

    host.now = mailbox.handlerMillis();
    assertThat(takeDue()).isEqualTo("first");
    assertThat(send(OTHER, 1)).isEmpty();
  }

  @Test
  void a_timer_that_is_slower_than_its_period_yields() {
    assertThat(ticksBeforeAnotherTimer(0, 100)).isBetween(10, 12);
  }

  @Test
  void timers_catch_up_in_order_after_an_outage() {
    assertThat(ticksBeforeAnotherTimer(60_000, 1)).isEqualTo(100);
  }

  private int ticksBeforeAnotherTimer(long outageMillis, long handlerMillis) {
    mailbox.timers().schedule("tick", START, 10, text("tick"));
    mailbox.timers().schedule("other", START + 995, 0, text("other"));
    assertThat(finish()).isEmpty();
    host.now += outageMillis;
    int ticks = 0;
    while (takeDue().equals("tick")) {
      assertThat(mailbox.dueTime()).contains(Instant.ofEpochMilli(START + 10L * ticks++));
      host.now += handlerMillis;
      assertThat(finish()).isEmpty();
    }
    assertThat(mailbox.dueTime()).contains(Instant.ofEpochMilli(START + 995));
    return ticks;
  }

  @Test
  void a_patch_gives_the_encoding_of_the_mail_and_has_only_what_changed() {
    var random = new Random(1);
    mailbox.load(StoredMailTest.MAIL);
    ByteString bytes = mailbox.mail().encode();
    for (int write = 0; write < 600; write++) {
      Mail before = mailbox.mail();
      random.ints(1 + random.nextInt(4), 0, 300).forEach(it -> change(random.nextInt(8), it));
      var patch = new PatchBuilder();
      MailPatch.diff(before, mailbox.mail(), patch);
      bytes = patch.build().spliceInto(bytes);

      assertThat(bytes.equals(mailbox.mail().encode())).as("write %d", write).isTrue();
      assertThat(MailPatch.size(mailbox.mail())).isEqualTo(bytes.size());
      assertThat(patch.build().insertedBytes()).isLessThan(1_000);
    }
    assertThat(bytes.size()).isGreaterThan(10_000);
    assertThat(MailPatch.isEndOf(ByteString.copyFromUtf8("header").concat(bytes), mailbox.mail()))
        .isTrue();
    assertThat(MailPatch.isEndOf(bytes.substring(1), mailbox.mail())).isFalse();
    byte[] other = bytes.toByteArray();
    other[other.length / 2] ^= 1;
    assertThat(MailPatch.isEndOf(ByteString.copyFrom(other), mailbox.mail())).isFalse();
    Mail empty = Mail.NONE.withUse(0, 0);
    assertThat(MailPatch.size(empty)).isEqualTo(empty.encode().size());
  }

  private void change(int kind, int id) {
    long now = host.now += id;
    switch (kind) {
      case 0 ->
          mailbox
              .timers()
              .schedule("t" + id, now + 1_000L * id, id % 2 * 5_000L, text("x".repeat(id / 2)));
      case 1 -> mailbox.timers().cancel("t" + id);
      case 2 -> mailbox.step().enqueue(new Addressee("w" + id, ""), TEXT);
      case 3 ->
          Optional.ofNullable(host.posts.poll()).ifPresent(it -> it.done().accept(Answer.DONE));
      case 4 -> mailbox.admit(post("other", id, now));
      case 5 -> mailbox.onRelease(new Release(id, 1, now, 1));
      case 6 -> mailbox.takeDue().filter(_ -> id % 3 == 0).ifPresent(_ -> mailbox.fail("thrown"));
      default ->
          mailbox.admit(
              new OnceCall(id % 9, now, now, List.of(), now, false, "k" + id, "", address(), 0),
              false);
    }
    var _ = finish();
    mailbox.send();
  }

  @Test
  void large_mail_is_refused_until_its_replies_have_expired() {
    var first = call(1, false, "");
    assertThat(mailbox.admit(first, false)).isTrue();
    reply(first, "x".repeat((32 << 20) - 120));
    assertThat(send(OTHER, 1)).get().asString().contains("32 MiB");

    host.now += Duration.ofHours(1).toMillis();

    assertThat(send(OTHER, 1)).isEmpty();
  }

  @Test
  void one_handler_has_a_limit_of_sends() {
    IntStream.range(0, MailStep.SENDS_MAX).forEach(_ -> mailbox.step().enqueue(OTHER, TEXT));

    assertThatIllegalStateException().isThrownBy(() -> mailbox.step().enqueue(OTHER, TEXT));
  }

  @Test
  void a_retried_dead_letter_of_a_timer_has_its_due_time() {
    var timer = new StoredTimer("k", 1, START - 5, 0, TEXT, 100, 0, 0, Optional.empty());
    mailbox.load(Mail.NONE.withTimers(List.of(timer)));
    assertThat(mailbox.takeDue()).isPresent();
    assertThat(mailbox.fail("thrown")).isTrue();

    mailbox.onDecision(new MailMessage.Decision(address(), timer.messageId(), true));

    assertThat(mailbox.takeDue()).isPresent();
    assertThat(mailbox.dueTime()).contains(Instant.ofEpochMilli(START - 5));
  }

  @Test
  void at_the_limit_of_timers_only_a_known_key_can_be_set() {
    var timer = new StoredTimer("known", 1, START, 0, TEXT, 0, 0, 0, Optional.empty());
    mailbox.load(Mail.NONE.withTimers(Collections.nCopies(DraftTimers.COUNT_MAX, timer)));

    mailbox.timers().schedule("known", START + 1, 0, TEXT);

    assertThatIllegalStateException()
        .isThrownBy(() -> mailbox.timers().schedule("new", START, 0, TEXT));
  }

  @Test
  void at_the_limit_of_remembered_calls_a_new_one_is_refused() {
    var known =
        new RememberedCalls.Call(9, 1, START + 1, "", 0, List.of(), Optional.of(TEXT), 0, 0);
    var calls = Collections.nCopies(RememberedCalls.COUNT_MAX, known);
    mailbox.load(Mail.NONE.with(new RememberedCalls(calls, List.of())));

    assertThat(mailbox.admit(call(1, false, ""), false)).isTrue();

    assertThat(finish()).hasValue("it remembers 125000 calls and keys");
  }

  @Test
  void at_the_limit_of_receipts_a_new_sender_waits() {
    var known = new Receipts.Receipt(9, 1, START + 1, 0, 0, 0);
    mailbox.load(Mail.NONE.with(new Receipts(Collections.nCopies(Receipts.COUNT_MAX, known), 0)));

    assertThat(mailbox.admit(post("other", 7, START))).isFalse();
    host.now++;
    assertThat(mailbox.admit(post("other", 7, START))).isTrue();
  }

  @Test
  void at_the_limit_of_dead_letters_a_send_that_throws_is_repeated() {
    var letter = new DeadLetter(new UUID(1, 1), "", Optional.empty(), TEXT, "", 1, START, false);
    mailbox.load(Mail.NONE.withDead(Collections.nCopies(DeadLetter.COUNT_MAX, letter)));
    var post = post("other", 7, START);
    assertThat(mailbox.admit(post)).isTrue();

    assertThat(mailbox.fail("thrown")).isTrue();

    assertThat(host.answers.get(post.replyTo().alias())).isEqualTo(new Answer(Answer.Kind.WAIT, 5));
    assertThat(mailbox.mail().dead()).hasSize(DeadLetter.COUNT_MAX);
  }

  @Test
  void a_send_without_a_receiver_stays_with_its_sender_until_it_is_retried() {
    assertThat(send(OTHER, 1)).isEmpty();
    mailbox.send();
    host.posts.remove().done().accept(Answer.MISSING);
    mailbox.send();
    assertThat(mailbox.mail().outbox().entries()).isEmpty();

    mailbox.onDecision(new Decision(address(), mailbox.mail().dead().getFirst().id(), true));
    mailbox.send();

    assertThat(host.posts).hasSize(1);
    assertThat(mailbox.mail().dead()).isEmpty();
  }

  @Test
  void a_timer_that_does_not_record_its_last_tick_repeats_none_and_skips_no_future_one() {
    var running = new StoredTimer("running", 1, START + 20, 30, TEXT, 0, 0, 0, Optional.empty());
    var future = new StoredTimer("future", 2, START + 900, 30, TEXT, 0, 0, 0, Optional.empty());
    mailbox.load(Mail.NONE.withTimers(List.of(running, future)));

    mailbox.timers().schedule("running", START - 100, 45, TEXT);
    mailbox.timers().schedule("future", START + 10, 30, TEXT);

    assertThat(finish()).isEmpty();
    assertThat(mailbox.mail().timers())
        .extracting(it -> it.dueMillis() - START)
        .containsExactly(35L, 10L);
  }
}
