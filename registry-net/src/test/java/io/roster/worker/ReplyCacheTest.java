package io.roster.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class ReplyCacheTest {

  @Test
  void a_repeated_request_gets_the_first_reply() {
    ReplyCache<Long> cache = ReplyCache.<Long>ofSize(3).with("a", 1L).with("a", 2L);

    assertThat(cache.find("a")).contains(1L);
    assertThat(cache.find("b")).isEmpty();
  }

  @Test
  void the_oldest_replies_are_evicted() {
    ReplyCache<Long> cache = ReplyCache.<Long>ofSize(2).with("a", 1L).with("b", 2L).with("c", 3L);

    assertThat(cache.find("a")).isEmpty();
    assertThat(cache.find("b")).contains(2L);
    assertThat(cache.find("c")).contains(3L);
  }

  @Test
  void a_size_of_zero_is_rejected() {
    assertThatThrownBy(() -> ReplyCache.ofSize(0))
        .hasMessage("expected a size of at least one, got: 0");
  }

  @Test
  void the_latest_replies_of_both_sides_survive_a_merge() {
    var ours = ReplyCache.<Integer>ofSize(4).with("a", 1).with("b", 2).with("c", 3).with("d", 4);
    var theirs = ReplyCache.<Integer>ofSize(4).with("a", 1).with("x", 5).with("y", 6);

    assertThat(ours.merge(theirs).saved())
        .extracting(ReplyCache.Saved::requestId)
        .containsExactly("c", "x", "d", "y");
  }
}
