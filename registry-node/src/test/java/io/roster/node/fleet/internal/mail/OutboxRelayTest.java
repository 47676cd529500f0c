package io.roster.node.fleet.internal.mail;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How a mailbox sends its outbox, and what it does with the answers. */
class OutboxRelayTest extends MailboxFixture {
  private static final int WINDOW = 64;

  private void send(Addressee to, int count) {
    IntStream.range(0, count).forEach(i -> mailbox.step().enqueue(to, text(String.valueOf(i))));
    commit();
    assertThat(mailbox.hasSends()).isTrue();
    mailbox.send();
    assertThat(mailbox.hasSends()).isFalse();
  }

  private List<Post> posts() {
    return host.posts.stream().map(FakeMailboxHost.Attempt::post).toList();
  }

  private List<String> posted() {
    return posts().stream().map(it -> new String(it.message().value(), UTF_8)).toList();
  }

  private void answer(int count, Answer answer) {
    IntStream.range(0, count).forEach(_ -> host.posts.remove().done().accept(answer));
  }

  /** Takes a step only if the mailbox asks for one, like a worker without messages. */
  private void step() {
    if (mailbox.hasSends()) {
      mailbox.send();
    }
  }

  /** Returns the delay of the next task, after that task and its step. */
  private long pause() {
    long millis = host.runNextTask();
    step();
    return millis;
  }

  @Test
  void only_so_many_jobs_of_a_type_are_created_at_a_time() {
    int max = JobStarts.OPEN_MAX;
    IntStream.range(0, 3 * max)
        .forEach(i -> mailbox.step().enqueue(new Addressee("job.a/" + i, ""), TEXT));
    send(new Addressee("job.b/0", ""), 1);
    assertThat(host.posts).hasSize(max + 1);

    for (int round = 0; round < 2; round++) {
      answer(host.posts.size(), Answer.DONE);
      step();
      assertThat(host.posts).hasSize(max);
    }
    answer(max, Answer.DONE);
    pause();

    assertThat(mailbox.mail().outbox().entries()).isEmpty();
  }

  @Test
  void each_send_names_its_predecessor_to_the_same_receiver() {
    mailbox.step().enqueue(OTHER, text("a"));
    mailbox.step().enqueue(new Addressee("third", ""), text("b"));
    send(OTHER, 1);

    assertThat(posted()).containsExactly("a", "0", "b");
    assertThat(posts()).map(Post::previous).containsExactly(0L, posts().getFirst().number(), 0L);
    assertThat(posts()).map(Post::number).doesNotHaveDuplicates();
  }

  @Test
  void a_confirmed_send_leaves_the_outbox_and_is_released_without_further_messages() {
    for (int round = 0; round < 2; round++) {
      send(OTHER, 3);
      Post last = posts().getLast();
      answer(3, Answer.DONE);
      assertThat(host.tasks).hasSize(1);

      pause();

      assertThat(mailbox.mail().outbox().entries()).isEmpty();
      assertThat(host.releases.removeLast())
          .isEqualTo(new Release(last.origin(), last.number(), last.stampMillis(), 1));
    }
    assertThat(host.releases).isEmpty();
  }

  @Test
  void a_new_process_repeats_what_is_unconfirmed_with_the_same_ids() {
    send(OTHER, 2);
    Post unconfirmed = posts().getLast();
    answer(1, Answer.DONE);
    pause();
    host.posts.clear();

    restart();
    step();

    assertThat(posts())
        .map(it -> new UUID(it.origin(), it.number()))
        .containsExactly(new UUID(unconfirmed.origin(), unconfirmed.number()));
  }

  @Test
  void a_worker_that_goes_back_to_an_empty_outbox_reuses_no_id() {
    send(OTHER, 1);
    answer(1, Answer.DONE);
    pause();
    Mail backup = mailbox.mail();
    send(OTHER, 1);

    mailbox = new DurableMailbox(host);
    mailbox.load(backup);
    send(OTHER, 1);

    assertThat(posts())
        .map(it -> new UUID(it.origin(), it.number()))
        .hasSize(2)
        .doesNotHaveDuplicates();
  }

  @Test
  void numbers_grow_although_the_clock_goes_back() {
    send(OTHER, 1);
    host.now -= 10_000;

    send(OTHER, 1);

    assertThat(posts().getLast().number()).isGreaterThan(posts().getFirst().number());
    assertThat(posts().getLast().stampMillis()).isEqualTo(START);
  }

  @Test
  void a_receiver_has_a_window_of_attempts_that_is_refilled_when_half_is_confirmed() {
    send(OTHER, 3 * WINDOW);
    assertThat(host.posts).hasSize(WINDOW);

    answer(WINDOW / 2 - 1, Answer.DONE);
    assertThat(mailbox.hasSends()).isFalse();
    answer(1, Answer.DONE);
    step();

    assertThat(posted()).hasSize(WINDOW).startsWith("32").endsWith("95");
  }

  @Test
  void after_a_failure_a_line_waits_for_all_answers_and_repeats_from_the_first_unconfirmed() {
    send(OTHER, 3);
    answer(1, Answer.DONE);
    pause();
    answer(1, new Answer(Answer.Kind.WAIT, 777));
    assertThat(host.tasks).isEmpty();
    answer(1, Answer.BUSY);
    mailbox.step().enqueue(OTHER, text("new"));
    commit();
    step();
    assertThat(host.posts).isEmpty();

    assertThat(pause()).isEqualTo(777);

    assertThat(posted()).containsExactly("1", "2", "new");
  }

  @Test
  void a_busy_receiver_is_tried_ever_more_rarely_and_reported_once_but_never_given_up() {
    send(OTHER, 1);
    var delays = new ArrayList<Long>();
    for (int failure = 1; failure <= 100; failure++) {
      answer(1, Answer.BUSY);
      delays.add(pause());
      assertThat(host.stuck).hasSize(failure < 20 ? 0 : 1);
    }

    assertThat(delays).isSorted().startsWith(10L, 20L, 40L).endsWith(2_000L);
    assertThat(posted()).containsExactly("0");
  }

  @Test
  void a_send_becomes_a_dead_letter_when_its_receiver_is_missing_in_all_attempts_in_a_row() {
    host.attemptsMax = 2;
    send(OTHER, 1);
    for (Answer answer : List.of(Answer.MISSING, Answer.BUSY, Answer.MISSING)) {
      answer(1, answer);
      step();
      pause();
    }
    assertThat(host.deadLetters).isEmpty();

    answer(1, Answer.MISSING);
    step();

    assertThat(host.deadLetters).hasSize(1).isEqualTo(mailbox.mail().dead());
    assertThat(mailbox.mail().outbox().entries()).isEmpty();
    assertThat(host.releases).isEmpty();
  }

  @Test
  void at_the_limit_of_dead_letters_a_send_without_a_receiver_is_repeated() {
    var letter = new DeadLetter(new UUID(1, 1), "", Optional.empty(), TEXT, "", 1, START, false);
    mailbox.load(Mail.NONE.withDead(Collections.nCopies(DeadLetter.COUNT_MAX, letter)));
    send(OTHER, 1);

    answer(1, Answer.MISSING);
    pause();

    assertThat(host.deadLetters).isEmpty();
    assertThat(posted()).containsExactly("0");
  }

  @Test
  void a_send_is_repeated_for_a_year_but_not_until_its_receiver_could_forget_it() {
    send(OTHER, 1);
    host.now += Duration.ofDays(365).toMillis();
    answer(1, Answer.BUSY);
    pause();
    assertThat(host.deadLetters).isEmpty();

    host.now++;
    answer(1, Answer.BUSY);
    pause();

    assertThat(host.posts).isEmpty();
    assertThat(host.deadLetters)
        .singleElement()
        .matches(it -> it.reason().contains("may have been handled"));
  }

  @Test
  void a_sender_without_room_posts_nothing_until_its_turn() {
    host.hasRoom = false;
    send(OTHER, 1);
    send(OTHER, 1);
    assertThat(host.posts).isEmpty();

    host.turns.remove().run();
    step();

    assertThat(host.posts).hasSize(2);
    assertThat(host.turns).isEmpty();
  }

  @Test
  void a_leaving_worker_posts_nothing_and_continues_if_it_stays() {
    host.isLeaving = true;
    send(OTHER, 1);
    assertThat(host.posts).isEmpty();

    host.isLeaving = false;
    mailbox.tidy();
    step();

    assertThat(posted()).containsExactly("0");
  }

  @Test
  void large_sends_leave_a_few_at_a_time() {
    IntStream.range(0, 20).forEach(_ -> mailbox.step().enqueue(OTHER, text("x".repeat(1 << 19))));

    send(OTHER, 0);

    assertThat(host.posts).hasSize(2);
  }

  @Test
  void a_further_send_does_not_change_the_origin_of_those_that_are_unconfirmed() {
    send(OTHER, 1);
    long origin = posts().getFirst().origin();
    restart();

    send(OTHER, 1);

    assertThat(posts()).hasSize(3).map(Post::origin).containsOnly(origin);
  }

  @Test
  void two_processes_that_continue_one_outbox_at_different_times_share_no_new_id() {
    send(OTHER, 1);
    Mail shared = mailbox.mail();
    host.now += 10;
    send(OTHER, 1);
    Post first = posts().getLast();

    mailbox = new DurableMailbox(host);
    mailbox.load(shared);
    host.now += 10;
    send(OTHER, 1);

    assertThat(posts().getLast().number()).isGreaterThan(first.number());
  }
}
