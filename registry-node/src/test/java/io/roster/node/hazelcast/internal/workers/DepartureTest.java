package io.roster.node.hazelcast.internal.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import io.roster.core.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DepartureTest {

  private static final long NEVER = Long.MAX_VALUE;

  private final AtomicLong seconds = new AtomicLong();

  @Test
  void it_waits_for_as_long_as_partitions_move() {
    assertThat(await(300, 300)).isEmpty();
    assertThat(seconds).hasValue(300);
  }

  @Test
  void it_gives_up_when_they_have_stopped_moving() {
    long stall = Departure.STALL_MAX.toSeconds();

    assertThat(await(60, NEVER)).contains("no partition has moved for " + stall + " s");
    assertThat(seconds).hasValue(60 + stall);
  }

  @Test
  void it_gives_up_if_they_move_without_end() {
    assertThat(await(NEVER, NEVER)).contains("not done after 10 minutes");
  }

  @Test
  void it_reports_the_copies_that_a_merge_has_left_on_this_node() {
    Ticker fast = () -> Duration.ofSeconds(seconds.addAndGet(60)).toNanos();

    assertThat(Departure.awaitMerge(() -> 0, fast)).isEmpty();
    assertThat(Departure.awaitMerge(() -> 3, fast).orElseThrow()).contains("of 3 partitions");
  }

  @Test
  void a_member_that_is_alone_waits_for_a_node_that_may_join_and_reports_if_none_does() {
    var polls = new AtomicLong();
    var other = List.of(new NodeName("b"));
    Ticker fast = () -> Duration.ofSeconds(seconds.addAndGet(60)).toNanos();

    assertThat(
            Departure.awaitSuccessor(
                () -> polls.incrementAndGet() < 5 ? other : List.of(), () -> 0))
        .isEmpty();
    assertThat(polls).hasValueGreaterThan(4);
    assertThat(Departure.awaitSuccessor(() -> other, fast).orElseThrow()).contains("nodes [b]");
  }

  /** A partition moves every five seconds until {@code lastMove}. */
  private Optional<String> await(long lastMove, long end) {
    return Departure.await(
        () -> seconds.incrementAndGet() >= end,
        () -> List.of(Math.min(seconds.get(), lastMove) / 5),
        () -> Duration.ofSeconds(seconds.get()).toNanos());
  }
}
