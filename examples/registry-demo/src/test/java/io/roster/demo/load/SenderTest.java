package io.roster.demo.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.demo.chat.ChatLog;
import io.roster.demo.chat.ChatLog.Tally;
import io.roster.demo.chat.ChatRoom;
import io.roster.demo.load.Account.Count;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The account reports every way in which a room can differ from what it has acknowledged. */
class SenderTest {

  private static final CallFailure TIMEOUT = new CallFailure.Unknown("no reply");
  private static final Tally BOTH = Tally.NONE.with("one").with("two");

  @Test
  void a_post_is_repeated_until_the_room_replies() {
    var account = send(Duration.ofMinutes(1), has(1), TIMEOUT, TIMEOUT, has(2), log(BOTH));

    assertThat(account.problems()).isEmpty();
    assertThat(List.of(Count.values()))
        .map(account::get)
        .containsExactly(2L, 2L, 2L, 1L, 0L, 0L, 0L, 0L);
  }

  @Test
  void a_stale_read_is_not_repeated() {
    var account = send(Duration.ofMinutes(1), has(1), has(2), log(Tally.NONE), log(BOTH));

    assertThat(account.get(Count.LOST)).isEqualTo(2);
  }

  @Test
  void a_room_that_has_forgotten_a_post_ends_its_sender() {
    var account = send(Duration.ofMinutes(1), has(1), has(0), log(Tally.NONE));

    assertThat(account.problems()).singleElement().asString().contains("has only 0 posts");
  }

  @Test
  void a_merge_shows_that_a_room_had_two_histories() {
    assertFails(Count.MERGED, 2, log(new Tally(2, BOTH.checksum(), 2, 0, 0)));
  }

  @Test
  void an_acknowledged_post_that_is_missing_is_lost() {
    assertFails(Count.LOST, 1, log(Tally.NONE.with("one")));
  }

  @Test
  void a_room_that_does_not_reply_has_lost_everything() {
    assertFails(Count.LOST, 2, TIMEOUT);
  }

  @Test
  void a_post_that_is_handled_twice_is_duplicated() {
    assertFails(Count.DUPLICATED, 1, log(new Tally(2, BOTH.checksum(), 0, 2, 1)));
  }

  @Test
  void swapped_posts_are_out_of_order() {
    assertFails(Count.OUT_OF_ORDER, 2, log(Tally.NONE.with("two").with("one")));
  }

  @Test
  void a_sender_that_gives_up_sends_no_more_and_reports_the_reason() {
    var account = send(Duration.ZERO, TIMEOUT, log(Tally.NONE));

    assertThat(account.get(Count.SENT)).isEqualTo(1);
    assertThat(account.get(Count.ACKNOWLEDGED)).isZero();
    assertThat(account.problems()).singleElement().asString().contains("hall", "no reply");
  }

  private static void assertFails(Count count, long expected, Object read) {
    var account = Account.EMPTY.plus(send(Duration.ZERO, has(1), has(2), read));

    assertThat(account.get(count)).isEqualTo(expected);
    assertThat(account.problems()).hasSize(1);
  }

  /** Sends two posts to a room that gives these replies. */
  private static Account send(Duration patience, Object... replies) {
    var script = new ArrayDeque<>(List.of(replies));
    var rooms =
        new Rooms() {
          @Override
          @SuppressWarnings("unchecked") // each test lists replies that fit its requests
          public <R> CallResult<R> call(String room, Function<ReplyTo<R>, ChatRoom.Message> ask) {
            var next = script.remove();
            return next instanceof CallFailure failure
                ? CallResult.failed(failure)
                : new CallResult.Replied<>((R) next);
          }
        };
    var sender = new Sender(rooms, "hall", "ann", () -> patience);
    sender.post("one");
    sender.post("two");
    return sender.account();
  }

  private static ChatRoom.Receipt has(long posts) {
    return new ChatRoom.Receipt(posts, "a");
  }

  private static ChatLog log(Tally tally) {
    return new ChatLog(List.of(), Map.of("ann", tally));
  }
}
