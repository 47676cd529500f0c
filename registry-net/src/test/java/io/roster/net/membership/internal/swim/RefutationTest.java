package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import org.junit.jupiter.api.Test;

class RefutationTest extends OneMachine {

  @Test
  void a_suspicion_is_refuted_with_a_higher_version() {
    join(PEER);

    var effects = packet(PEER, ping(), accused(SELF, 3, MemberState.SUSPECT));

    assertThat(swim.self().version()).isEqualTo(4);
    assertThat(sentTo(effects, PEER))
        .flatExtracting(Packet::rumors)
        .contains(new Rumor.Refuted(SELF.id(), 4, 0));
  }

  @Test
  void a_leaving_node_does_not_refute() {
    join(PEER);
    step(new GossipInput.Leave());
    long version = swim.self().version();

    packet(PEER, ping(), accused(SELF, 9, MemberState.DEAD));

    assertThat(swim.self().version()).isEqualTo(version);
    assertThat(swim.self().state()).isEqualTo(MemberState.LEFT);
  }

  @Test
  void a_mutual_accusation_is_refuted_and_only_sometimes_returned() {
    join(PEER);
    join(OTHER);
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));
    int accusing = 0;

    for (int i = 0; i < 64; i++) {
      var accusation = accused(SELF, swim.self().version(), MemberState.SUSPECT);
      var effects = packet(PEER, new Packet.RumorsOnly(), accusation);

      var said = bodies(sentTo(effects, PEER), Packet.RumorsOnly.class).getFirst().rumors();
      assertThat(said).contains(new Rumor.Told(swim.self()));
      accusing += said.size() - 1;
    }

    assertThat(accusing).isBetween(16, 48);
  }

  @Test
  void the_ack_carries_the_refutation() {
    join(PEER);

    var effects = packet(PEER, ping(), accused(SELF, 0, MemberState.DEAD));

    assertThat(sentTo(effects, PEER))
        .filteredOn(packet -> packet.body() instanceof Packet.Ack)
        .flatExtracting(Packet::rumors)
        .contains(new Rumor.Refuted(SELF.id(), 1, 0));
  }

  @Test
  void a_node_does_not_refute_for_other_members() {
    join(PEER);
    join(OTHER);

    packet(PEER, ping(), accused(OTHER, 0, MemberState.SUSPECT));

    assertThat(swim.self().version()).isZero();
    assertThat(state(OTHER)).isEqualTo(MemberState.SUSPECT);
  }
}
