package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.internal.mail.OnceCall;
import io.roster.net.wire.FailurePhrases;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which attempts of exactly-once calls a mailbox runs, and what the others are told. */
class RememberedCallsTest extends MailboxFixture {
  private static final long DEADLINE = START + 30_000;

  /** The first attempt of a caller that waits for all its earlier calls. */
  private OnceCall call(long caller, long number) {
    return new OnceCall(caller, number, 0, List.of(), DEADLINE, false, "", "", address(), 0);
  }

  /** A call whose earlier ones are over, except for {@code open}. */
  private OnceCall after(long caller, long number, Long... open) {
    return new OnceCall(
        caller, number, number, List.of(open), DEADLINE, false, "", "", address(), 0);
  }

  private OnceCall until(long caller, long deadline) {
    return new OnceCall(caller, 1, 1, List.of(), deadline, false, "", "", address(), 0);
  }

  private OnceCall keyed(long caller, String key, String request) {
    return new OnceCall(caller, 1, 1, List.of(), DEADLINE, false, key, request, address(), 0);
  }

  private OnceCall repeat(OnceCall it) {
    return new OnceCall(
        it.caller(),
        it.number(),
        it.floor(),
        it.open(),
        it.deadlineMillis(),
        true,
        it.key(),
        it.body(),
        address(),
        0);
  }

  private void apply(OnceCall call, String reply) {
    assertThat(mailbox.admit(call, false)).isTrue();
    mailbox.onReply(call.replyTo().alias(), reply);
    commit();
  }

  /** The answer to a call that must not run. */
  private @Nullable Object answer(OnceCall call) {
    assertThat(mailbox.admit(call, false)).as("it runs").isFalse();
    return host.answers.get(call.replyTo().alias());
  }

  private void assertRefused(OnceCall call, String detail) {
    assertThat(answer(call))
        .isInstanceOfSatisfying(
            OnceCall.Failed.class,
            failed -> {
              assertThat(failed.hasRun()).isFalse();
              assertThat(failed.detail()).contains(detail);
            });
  }

  @Test
  void each_repeat_gets_the_reply_of_its_own_call_after_a_restart() {
    var calls = List.of(call(2, 2), call(1, 2), call(2, 1), call(3, 1), call(1, 1));
    calls.forEach(it -> apply(it, it.caller() + "/" + it.number()));

    restart();

    calls.forEach(it -> assertThat(answer(repeat(it))).isEqualTo(it.caller() + "/" + it.number()));
  }

  @Test
  void a_call_that_is_over_is_forgotten_and_no_late_copy_of_it_runs() {
    apply(call(1, 1), "over");
    apply(call(1, 2), "open");
    apply(call(2, 1), "another caller");

    apply(after(1, 5, 2L, 3L), "last");

    assertThat(mailbox.mail().calls().calls()).hasSize(3);
    assertRefused(call(1, 1), "no longer waits");
    assertRefused(call(1, 4), "no longer waits");
    assertThat(answer(call(1, 2))).isEqualTo("open");
    assertThat(answer(call(1, 5))).isEqualTo("last");
    assertThat(answer(call(2, 1))).isEqualTo("another caller");
    apply(call(1, 3), "delayed");
  }

  @Test
  void a_delayed_call_does_not_reopen_those_that_a_later_one_has_closed() {
    apply(after(1, 5, 1L, 3L), "");

    apply(after(1, 3, 2L), "");

    List.of(1L, 2L, 4L).forEach(number -> assertRefused(call(1, number), "no longer waits"));
  }

  @Test
  void a_call_is_refused_if_its_deadline_shows_clocks_more_than_a_minute_apart() {
    long earliest = START - Mail.SKEW_MILLIS;
    long latest = START + OnceCall.SPAN_MAX.toMillis() + Mail.SKEW_MILLIS;

    apply(until(1, earliest), "");
    apply(until(2, latest), "");
    assertRefused(until(3, earliest - 1), "clocks");
    assertRefused(until(4, latest + 1), "clocks");
  }

  @Test
  void a_call_is_remembered_until_the_slowest_clock_refuses_it_and_no_longer() {
    apply(until(1, DEADLINE), "paid");
    long end = DEADLINE + 2 * Mail.SKEW_MILLIS;
    assertThat(mailbox.mail().endMillis(true)).isEqualTo(end);

    host.now = end - 1;
    apply(until(2, host.now), "");
    assertThat(answer(until(1, DEADLINE))).isEqualTo("paid");
    host.now = end;
    apply(until(3, host.now), "");

    assertRefused(until(1, DEADLINE), "clocks");
    assertThat(mailbox.mail().calls().marks()).hasSize(2);
  }

  @Test
  void a_key_outlasts_its_call_and_the_deletion_of_its_worker_for_as_long_as_it_is_kept() {
    apply(keyed(1, "key", ""), "paid");
    apply(after(1, 2), "");
    mailbox.load(mailbox.mail().remains(START).orElseThrow());

    host.now += FakeMailboxHost.KEYS_KEPT - 1;
    assertThat(answer(keyed(2, "key", ""))).isEqualTo("paid");
    host.now++;

    apply(keyed(3, "key", ""), "again");
    assertThat(answer(keyed(4, "key", ""))).isEqualTo("again");
  }

  @Test
  void a_key_refuses_another_request_and_one_without_a_hash() {
    apply(keyed(1, "key", "pay"), "paid");

    assertRefused(keyed(2, "key", "refund"), FailurePhrases.REUSED_KEY);
    assertRefused(keyed(3, "key", "no codec"), "can be encoded");
    assertThat(answer(keyed(4, "key", "pay"))).isEqualTo("paid");
  }

  @Test
  void only_a_first_attempt_that_merely_replies_needs_no_write() {
    assertThat(read(call(1, 1), () -> {})).isEqualTo(DurableMailbox.Change.NONE);

    assertThat(read(repeat(call(2, 1)), () -> {})).isEqualTo(DurableMailbox.Change.SOME);
    assertThat(read(keyed(3, "key", ""), () -> {})).isEqualTo(DurableMailbox.Change.GROWTH);
    assertThat(read(call(4, 1), () -> mailbox.step().enqueue(OTHER, TEXT)))
        .isEqualTo(DurableMailbox.Change.GROWTH);
    assertThat(read(call(5, 1), () -> mailbox.timers().schedule("k", START, 0, TEXT)))
        .isEqualTo(DurableMailbox.Change.GROWTH);
    assertThat(read(call(6, 1), () -> mailbox.timers().cancel("k")))
        .isEqualTo(DurableMailbox.Change.SOME);
    LongStream.rangeClosed(2, 6)
        .forEach(caller -> assertThat(answer(call(caller, 1))).isEqualTo("read"));
  }

  /** Runs a handler that leaves the state as it is. */
  private DurableMailbox.Change read(OnceCall call, Runnable handler) {
    assertThat(mailbox.admit(call, false)).isTrue();
    handler.run();
    mailbox.onReply(call.replyTo().alias(), "read");
    var change = mailbox.prepare(() -> false);
    mailbox.commit();
    return change;
  }

  @Test
  void a_deferred_reply_reaches_the_latest_repeats_of_its_own_call() {
    var first = call(1, 1);
    var other = call(2, 1);
    for (var call : List.of(first, other)) {
      assertThat(mailbox.admit(call, false)).isTrue();
      commit();
    }
    var repeats = Stream.generate(() -> repeat(first)).limit(100).toList();
    repeats.forEach(it -> assertThat(answer(it)).isNull());
    assertThat(answer(repeat(other))).isNull();

    mailbox.onReply(first.replyTo().alias(), "late");
    commit();

    assertThat(host.answers).hasSize(63).containsEntry(repeats.getLast().replyTo().alias(), "late");
    assertThat(answer(repeat(first))).isEqualTo("late");
  }

  @Test
  void a_refused_call_has_not_run_and_can_be_repeated_but_one_that_threw_has_run() {
    var refused = call(1, 1);
    assertThat(mailbox.admit(refused, false)).isTrue();
    var _ = mailbox.prepare(() -> true);
    assertThat(mailbox.refuse("full")).isTrue();
    var thrown = repeat(refused);
    assertThat(mailbox.admit(thrown, false)).isTrue();
    assertThat(mailbox.fail("thrown")).isTrue();

    assertThat(host.answers)
        .containsEntry(refused.replyTo().alias(), new OnceCall.Failed(false, "full"))
        .containsEntry(thrown.replyTo().alias(), new OnceCall.Failed(true, "thrown"));
    assertThat(mailbox.refuse("of a cast")).isFalse();
    assertThat(mailbox.fail("of a cast")).isFalse();
  }

  @Test
  void the_message_id_is_the_same_exactly_for_the_attempts_of_one_call_or_key() {
    assertThat(idOf(call(1, 1))).isEqualTo(idOf(repeat(call(1, 1))));
    assertThat(idOf(keyed(1, "a", ""))).isEqualTo(idOf(keyed(2, "a", "")));
    assertThat(Stream.of(call(1, 1), call(1, 2), call(2, 1), keyed(1, "a", ""), keyed(1, "b", "")))
        .map(this::idOf)
        .doesNotHaveDuplicates();
    assertThat(mailbox.messageId()).isEmpty();
  }

  private UUID idOf(OnceCall call) {
    assertThat(mailbox.admit(call, false)).isTrue();
    UUID id = mailbox.messageId().orElseThrow();
    var _ = mailbox.undo();
    return id;
  }

  @Test
  void the_call_at_the_floor_still_runs_when_a_later_one_has_overtaken_it() {
    apply(new OnceCall(1, 6, 5, List.of(), DEADLINE, false, "", "", address(), 0), "later");

    apply(after(1, 5), "overtaken");

    assertRefused(call(1, 4), "no longer waits");
  }

  @Test
  void a_deferred_reply_is_not_remembered_for_a_call_from_another_node() {
    var local = call(1, 1);
    var remote =
        new OnceCall(2, 1, 0, List.of(), DEADLINE, false, "", "", remoteTwinOf(local.replyTo()), 0);
    for (var call : List.of(local, remote)) {
      assertThat(mailbox.admit(call, false)).isTrue();
      commit();
    }

    mailbox.onReply(local.replyTo().alias(), "for the local one");
    commit();

    assertThat(answer(repeat(local))).isEqualTo("for the local one");
    assertThat(answer(repeat(remote))).isNull();
  }
}
