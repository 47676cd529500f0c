package io.roster.demo.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.demo.chat.ChatEntry;
import io.roster.demo.input.ChatInput;
import io.roster.demo.input.ChatPost;
import io.roster.demo.replay.Replay.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ReplayTest {

  private static final Change NOTHING = () -> {};
  private static final Pace PACE = new Pace(Duration.ofMillis(200));

  private final Map<String, List<ChatEntry>> held = new ConcurrentHashMap<>();

  @Test
  void every_post_of_every_room_arrives_in_order() throws Exception {
    var input = input(20, 15);

    var result = new Replay(input, this::hold, PACE, NOTHING, NOTHING).run();

    assertThat(result.acknowledgedTotal()).isEqualTo(300);
    assertThat(result.abandoned()).isEmpty();
    assertEverythingHeldOnce(input);
  }

  @Test
  void a_post_whose_reply_is_lost_is_retried_with_the_same_number() throws Exception {
    var input = input(10, 30);
    var random = new SplittableRandom(7);

    var result =
        new Replay(
                input,
                (room, entry) -> {
                  boolean arrives;
                  boolean answered;
                  synchronized (random) {
                    arrives = random.nextInt(10) > 0;
                    answered = random.nextInt(10) > 0;
                  }
                  if (arrives) {
                    var _ = hold(room, entry);
                  }
                  return arrives && answered
                      ? new PostAttempt.Acknowledged()
                      : new PostAttempt.Unknown("timed out");
                },
                PACE,
                NOTHING,
                NOTHING)
            .run();

    assertThat(result.acknowledgedTotal()).isEqualTo(300);
    assertThat(result.timing().retries()).isPositive();
    assertEverythingHeldOnce(input);
  }

  @Test
  void a_refusal_abandons_only_its_room() throws Exception {
    var result =
        new Replay(
                input(3, 4),
                (room, entry) ->
                    room.equals("room-1")
                        ? new PostAttempt.Refused("expected post 1, got: 2")
                        : hold(room, entry),
                PACE,
                NOTHING,
                NOTHING)
            .run();

    assertThat(result.abandoned()).containsExactly(Map.entry("room-1", "expected post 1, got: 2"));
    assertThat(result.acknowledgedTotal()).isEqualTo(8);
  }

  @ParameterizedTest(name = "{0} rooms")
  @ValueSource(ints = {1, 10})
  void changes_start_after_each_third_while_posts_continue(int rooms) throws Exception {
    var posted = new AtomicInteger();
    var sent = new AtomicInteger();
    var atFirst = new CompletableFuture<Integer>();
    var duringFirst = new CountDownLatch(5);
    var atSecond = new CompletableFuture<Integer>();

    var replay =
        new Replay(
            input(rooms, 90 / rooms),
            (room, entry) -> {
              // Later posts wait for the change, because its thread may start late.
              int number = sent.incrementAndGet();
              if (number > 60) {
                atSecond.join();
              } else if (number > 30) {
                atFirst.join();
                duringFirst.countDown();
              }
              posted.incrementAndGet();
              return hold(room, entry);
            },
            PACE,
            () -> {
              atFirst.complete(posted.get());
              duringFirst.await();
            },
            () -> atSecond.complete(posted.get()));
    var result = replay.run();

    assertThat(result.acknowledgedTotal()).isEqualTo(90);
    // Each of the other rooms may have a post in flight.
    assertThat(atFirst.get()).isBetween(31 - rooms, 30);
    assertThat(atSecond.get()).isBetween(61 - rooms, 60);
    assertThat(replay.acknowledged()).isEqualTo(90);
  }

  @Test
  void a_failed_change_is_reported_and_the_replay_completes() throws Exception {
    var result =
        new Replay(
                input(2, 6),
                this::hold,
                PACE,
                () -> {
                  throw new IllegalStateException("no fourth node");
                },
                NOTHING)
            .run();

    assertThat(result.changeFailure().orElseThrow()).contains("no fourth node");
    assertThat(result.acknowledgedTotal()).isEqualTo(12);
  }

  @Test
  void an_input_of_one_post_sees_both_changes_too() throws Exception {
    var changes = new AtomicInteger();

    var result =
        new Replay(
                input(1, 1), this::hold, PACE, changes::incrementAndGet, changes::incrementAndGet)
            .run();

    assertThat(result.acknowledgedTotal()).isOne();
    assertThat(changes).hasValue(2);
  }

  private PostAttempt hold(String room, ChatEntry entry) {
    var entries = held.computeIfAbsent(room, r -> new ArrayList<>());
    synchronized (entries) {
      if (entries.size() == entry.sequence() - 1) {
        entries.add(entry);
      }
    }
    return new PostAttempt.Acknowledged();
  }

  private void assertEverythingHeldOnce(ChatInput input) {
    input
        .rooms()
        .forEach(
            (room, posts) ->
                assertThat(
                        RoomComparison.of(posts, posts.size(), held.getOrDefault(room, List.of())))
                    .isEqualTo(RoomComparison.MATCH));
  }

  private static ChatInput input(int rooms, int posts) {
    var all = new LinkedHashMap<String, List<ChatPost>>();
    for (int r = 0; r < rooms; r++) {
      var room = "room-" + r;
      var list = new ArrayList<ChatPost>();
      for (int p = 0; p < posts; p++) {
        list.add(new ChatPost(room, "user-" + p % 3, "text " + p));
      }
      all.put(room, list);
    }
    return new ChatInput(all);
  }
}
