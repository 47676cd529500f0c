package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SendWindowsTest {

  private static final Addressee SLOW = new Addressee("slow", "");
  private static final long FULL = SendWindows.WEIGHT_MAX;

  private final SendWindows windows = new SendWindows(8 * FULL);
  private final List<String> woken = new ArrayList<>();

  @Test
  void senders_wait_in_order_and_only_for_their_own_receiver() {
    windows.onPosted(SLOW, FULL);
    assertThat(windows.mayPost(SLOW, FULL, () -> false)).isFalse();
    assertThat(windows.mayPost(SLOW, FULL, () -> woken.add("first"))).isFalse();
    assertThat(windows.mayPost(SLOW, 1, () -> woken.add("second"))).isFalse();
    assertThat(windows.mayPost(new Addressee("other", ""), 2 * FULL, () -> false)).isTrue();

    windows.onAnswered(SLOW, FULL);

    assertThat(woken).containsExactly("first");
  }

  @Test
  void at_the_limit_of_the_node_receivers_take_turns_and_small_posts_pass() {
    windows.onPosted(SLOW, 8 * FULL);
    assertThat(windows.mayPost(SLOW, FULL, () -> woken.add("slow"))).isFalse();
    assertThat(windows.mayPost(new Addressee("large", ""), 8 * FULL, () -> woken.add("large")))
        .isFalse();
    assertThat(windows.mayPost(new Addressee("small", ""), 1, () -> false)).isTrue();

    windows.onAnswered(SLOW, 8 * FULL);
    assertThat(woken).containsExactly("large");

    windows.forgetPromises();
    assertThat(woken).containsExactly("large", "slow");
  }

  @Test
  void a_turn_that_is_not_used_passes_on() {
    assertThat(windows.mayPost(SLOW, FULL, () -> false)).isTrue();
    assertThat(windows.mayPost(SLOW, 1, () -> woken.add("next"))).isFalse();

    windows.forgetPromises();

    assertThat(woken).containsExactly("next");
  }

  @Test
  void a_turn_that_is_used_counts_once_and_a_window_takes_posts_until_it_is_full() {
    for (int i = 0; i < 4; i++) {
      assertThat(windows.mayPost(SLOW, FULL / 4, () -> false)).isTrue();
      windows.onPosted(SLOW, FULL / 4);
    }

    assertThat(windows.mayPost(SLOW, 1, () -> false)).isFalse();
  }

  @Test
  void from_half_of_the_limit_of_the_node_only_receivers_with_nothing_in_flight_get_more() {
    var other = new Addressee("other", "");
    windows.onPosted(SLOW, 4 * FULL - 1);

    assertThat(windows.mayPost(other, 1, () -> false)).isTrue();
    assertThat(windows.mayPost(other, 1, () -> false)).isFalse();
  }
}
