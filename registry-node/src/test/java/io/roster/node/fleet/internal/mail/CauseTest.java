package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.internal.mail.MailMessage.Decision;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.Packed;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CauseTest extends MailboxFixture {

  private static final UUID ID = new UUID(1, 2);

  private void admit(Packed message) {
    var post = new Post(address(), 7, START * 1_000, 0, host.now, "sender", message, 1);
    assertThat(mailbox.admit(post)).isTrue();
  }

  @Test
  void the_derivation_keeps_its_format() {
    Cause cause = new Cause(Cause.root(START, ID), List.of());

    assertThat(cause.nextSend(OTHER, TEXT).cause().orElseThrow())
        .hasToString("01a3185c-5000-7843-9090-fbf43aeaf5b5");
    assertThat(cause.nextTimer("k")).hasToString("01a3185c-5000-7b62-a291-f4dbd2d473e3");
    assertThat(cause.nextJob("job.a")).hasToString("01a3185c-5000-746d-ab2a-2f0aff965c73");
    assertThat(Cause.endOfJob(ID.toString(), true, List.of(), TEXT).cause().orElseThrow())
        .hasToString("00000000-0000-7897-98b3-c0c286b6c43d");
  }

  @Test
  void a_chain_recognises_a_loop_of_up_to_eight_timers() {
    var cause = new Cause(ID, List.of()).afterTick("first", TEXT);
    for (int i = 1; i < 8; i++) {
      cause = cause.afterTick("timer " + i, TEXT);
    }

    assertThat(cause.ofSingleTimer(ID, "first", START, TEXT).cause().orElseThrow())
        .hasToString("01a3185c-5000-7070-82e5-5d0f2ebd2f53");
    assertThat(cause.afterTick("ninth", TEXT).ofSingleTimer(ID, "first", START, TEXT).cause())
        .contains(ID);
  }

  @Test
  void a_tick_that_begins_a_chain_has_the_keys_of_the_third_release() {
    mailbox.timers().schedule("k", START, 0, TEXT);
    commit();
    var _ = mailbox.takeDue();
    mailbox.step().enqueue(OTHER, TEXT);

    assertThat(mailbox.step().nextJobKey("job.a"))
        .hasToString("01a3185c-5000-7305-8731-996a6198da69");
  }

  @Test
  void a_send_of_an_earlier_release_has_the_same_keys_as_a_dead_letter() {
    admit(TEXT);
    UUID key = mailbox.step().nextJobKey("job.a");
    mailbox.fail("thrown");
    host.now += 5_000;
    restart();

    mailbox.onDecision(new Decision(address(), mailbox.mail().dead().getFirst().id(), true));
    var _ = mailbox.takeDue();

    assertThat(mailbox.step().nextJobKey("job.a")).isEqualTo(key);
  }

  @Test
  void no_two_jobs_share_a_key_while_timers_repeat_and_set_themselves_again() {
    var keys = new ArrayList<UUID>();
    admit(TEXT.withCause(ID, List.of()));
    mailbox.timers().schedule("every", START, 10, TEXT);
    for (int i = 0; i < 100; i++, host.now += 10) {
      keys.add(mailbox.step().nextJobKey("job.a"));
      mailbox.step().enqueue(OTHER, TEXT);
      keys.add(mailbox.step().nextJobKey("job.a"));
      mailbox.step().enqueue(OTHER, TEXT);
      keys.add(mailbox.step().nextJobKey("job.b"));
      mailbox.step().enqueue(OTHER, TEXT);
      mailbox.timers().schedule("once", START + 500, 0, TEXT);
      commit();
      assertThat(mailbox.takeDue()).isPresent();
    }

    mailbox.mail().outbox().entries().forEach(it -> keys.add(it.message().cause().orElseThrow()));
    assertThat(keys).hasSize(600).doesNotHaveDuplicates();
  }
}
