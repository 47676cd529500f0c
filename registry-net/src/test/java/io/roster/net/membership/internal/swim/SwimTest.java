package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.wire.Packet;
import java.util.List;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class SwimTest extends OneMachine {

  @Test
  void equal_seeds_and_inputs_give_equal_effects() {
    var twin =
        new Swim(
            SELF, GossipOptions.lan(), RandomGeneratorFactory.of("L64X128MixRandom").create(1));
    for (GossipInput input :
        List.of(
            new GossipInput.Start(List.of(PEER.gossipAddress())),
            new GossipInput.Received(
                PEER.gossipAddress(), new Packet(PEER.id(), ping(), List.of())))) {
      assertThat(twin.handle(input, now)).isEqualTo(swim.handle(input, now));
      now += 1_000_000_000L;
    }
    assertThat(twin.tick(now)).isEqualTo(tick());
  }
}
