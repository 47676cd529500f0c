package io.roster.demo.chat;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.demo.chat.ChatLog.Tally;
import org.junit.jupiter.api.Test;

class ChatLogTest {

  private final ChatLog first = ChatLog.EMPTY.with("ann", 1, "one");

  @Test
  void only_the_same_attempt_counts_as_a_duplicate() {
    var retried = first.attempted("ann", 1).attempted("ann", 2);

    assertThat(retried.of("ann").duplicated()).isZero();
    assertThat(first.merge(retried.attempted("ann", 2)).of("ann").duplicated()).isEqualTo(1);
  }

  @Test
  void a_repeated_post_and_a_post_after_a_gap_change_nothing() {
    assertThat(first.with("ann", 1, "one")).isEqualTo(first);
    assertThat(first.with("ann", 3, "three")).isEqualTo(first);
    assertThat(first.with("ann", 2, "two").latest()).containsExactly("one", "two");
  }

  @Test
  void the_checksum_depends_on_content_and_order() {
    assertThat(Tally.NONE.with("a").with("b"))
        .isNotEqualTo(Tally.NONE.with("b").with("a"))
        .isNotEqualTo(Tally.NONE.with("x").with("b"));
  }

  @Test
  void only_the_latest_lines_are_kept() {
    var log = ChatLog.EMPTY;
    for (int number = 1; number <= 7; number++) {
      log = log.with("ann", number, "m" + number);
    }

    assertThat(log.latest()).containsExactly("m3", "m4", "m5", "m6", "m7");
    assertThat(log.of("ann").posts()).isEqualTo(7);
  }

  @Test
  void a_merge_keeps_the_posts_of_both_sides_and_counts_those_that_it_adds_once() {
    var ours = first.with("ann", 2, "two");
    var theirs = first.with("bob", 1, "hi").with("bob", 2, "bye");

    var merged = ours.merge(theirs).merge(theirs);

    assertThat(merged.of("ann")).isEqualTo(ours.of("ann"));
    assertThat(merged.of("bob")).isEqualTo(new Tally(2, theirs.of("bob").checksum(), 2, 0, 0));
    assertThat(merged.latest()).containsExactlyInAnyOrder("one", "two", "hi", "bye");
  }
}
