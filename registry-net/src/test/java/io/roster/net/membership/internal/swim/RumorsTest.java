package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.Sizes;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class RumorsTest {

  private static final int ROOM_FOR_ONE = 50;
  private static final int PLENTY = 1_000;

  private final Rumors rumors = new Rumors();

  @Test
  void the_oldest_unsent_rumor_is_sent_first() {
    rumors.add(about("a", 1));
    rumors.add(about("b", 1));

    assertThat(rumors.take(ROOM_FOR_ONE, 9)).containsExactly(about("a", 1));
  }

  @Test
  void unsent_rumors_precede_sent_ones() {
    rumors.add(about("b", 1));
    rumors.take(PLENTY, 9);
    rumors.add(about("a", 1));

    assertThat(rumors.take(ROOM_FOR_ONE, 9)).containsExactly(about("a", 1));
  }

  @Test
  void rumors_are_sent_in_turn() {
    rumors.add(about("a", 1));
    rumors.add(about("b", 1));
    var sent = new ArrayList<Rumor>();

    for (int i = 0; i < 4; i++) {
      sent.addAll(rumors.take(ROOM_FOR_ONE, 9));
    }

    assertThat(sent).containsExactly(about("a", 1), about("b", 1), about("a", 1), about("b", 1));
  }

  @Test
  void a_rumor_is_dropped_after_its_last_send() {
    rumors.add(about("a", 1));

    assertThat(rumors.take(PLENTY, 2)).hasSize(1);
    assertThat(rumors.take(PLENTY, 2)).hasSize(1);
    assertThat(rumors.take(PLENTY, 2)).isEmpty();
    assertThat(rumors.isEmpty()).isTrue();
  }

  @Test
  void a_newer_rumor_replaces_an_older_one() {
    rumors.add(about("a", 1));
    rumors.take(PLENTY, 9);
    rumors.add(about("a", 2));

    assertThat(rumors.take(PLENTY, 9)).containsExactly(about("a", 2));
    assertThat(rumors.size()).isEqualTo(1);
  }

  @Test
  void a_packet_has_no_duplicates_and_respects_the_size_limit() {
    for (int i = 0; i < 100; i++) {
      rumors.add(about("n" + i, 1));
    }

    var taken = rumors.take(PLENTY, 9);

    assertThat(taken).doesNotHaveDuplicates();
    assertThat(taken.stream().mapToInt(Sizes::of).sum()).isBetween(PLENTY - 50, PLENTY);
  }

  private static Rumor about(String name, long version) {
    return new Rumor.Refuted(new NodeId(new NodeName(name), 1), version, 0);
  }
}
