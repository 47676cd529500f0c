package io.roster.net.internal.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class ClientOffersTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final ClientOffers offers = new ClientOffers(0);

  @Test
  void a_client_that_stays_is_asked_ever_less_often() {
    var seconds = new ArrayList<Integer>();

    for (int second = 0; second < 1_200; second++) {
      if (offers.isDue(second * SECOND)) {
        offers.onOffer(second * SECOND);
        seconds.add(second);
      }
    }

    assertThat(seconds).containsExactly(0, 8, 24, 56, 120, 248, 504, 804, 1_104);
  }

  @Test
  void a_moving_client_counts_only_for_its_next_node_unless_it_stays() {
    var onNext = new ClientOffers(0);
    offers.onOffer(0);

    offers.onSynced(SECOND);
    onNext.onSynced(SECOND);

    assertThat(offers.hasLeft(10 * SECOND)).isTrue();
    assertThat(onNext.hasLeft(10 * SECOND)).isFalse();
    assertThat(offers.hasLeft(20 * SECOND)).isFalse();
  }
}
