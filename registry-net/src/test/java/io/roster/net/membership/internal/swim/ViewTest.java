package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import org.junit.jupiter.api.Test;

class ViewTest extends OneMachine {

  @Test
  void a_reported_death_is_verified() {
    join(PEER);
    join(OTHER);

    var effects = packet(PEER, ping(), accused(OTHER, 0, MemberState.DEAD));

    assertThat(state(OTHER)).isEqualTo(MemberState.ALIVE);
    // The node verifies the death, also over a stream.
    assertThat(sentTo(effects, OTHER))
        .extracting(Packet::body)
        .hasAtLeastOneElementOfType(Packet.Ping.class);
    assertThat(effects).hasAtLeastOneElementOfType(GossipEffect.Open.class);
  }

  @Test
  void the_verifying_ping_carries_the_accusation() {
    join(PEER);
    join(OTHER);
    var accusation = accused(OTHER, 0, MemberState.DEAD);

    var effects = packet(PEER, ping(), accusation);

    assertThat(sentTo(effects, OTHER)).flatExtracting(Packet::rumors).contains(accusation);
  }

  @Test
  void a_refutation_ends_a_suspicion() {
    join(PEER);
    join(OTHER);
    packet(PEER, ping(), accused(OTHER, 0, MemberState.SUSPECT));

    packet(PEER, ping(), new Rumor.Refuted(OTHER.id(), 1, 0));

    assertThat(swim.member(OTHER.id().name()).orElseThrow().version()).isEqualTo(1);
    assertThat(state(OTHER)).isEqualTo(MemberState.ALIVE);
  }

  @Test
  void a_refutation_with_unknown_metadata_triggers_a_sync() {
    join(PEER);
    join(OTHER);
    for (long stream = 1; stream <= 20; stream++) {
      // End the syncs that the joins started.
      step(new GossipInput.StreamFailed(stream, false));
    }

    var effects = packet(PEER, ping(), new Rumor.Refuted(OTHER.id(), 5, 4));

    assertThat(swim.member(OTHER.id().name()).orElseThrow().version()).isZero();
    assertThat(effects)
        .filteredOn(GossipEffect.Open.class::isInstance)
        .extracting(effect -> ((GossipEffect.Open) effect).to())
        .contains(PEER.gossipAddress());
  }

  @Test
  void an_accusation_does_not_hide_missing_metadata() {
    join(PEER);
    join(OTHER);
    for (long stream = 1; stream <= 20; stream++) {
      step(new GossipInput.StreamFailed(stream, false));
    }
    packet(PEER, ping(), accused(OTHER, 1, MemberState.SUSPECT));

    // Version 1 changed the metadata, but this node received only the suspicion.
    var effects = packet(PEER, ping(), new Rumor.Refuted(OTHER.id(), 2, 1));

    assertThat(state(OTHER)).isEqualTo(MemberState.SUSPECT);
    assertThat(effects)
        .filteredOn(GossipEffect.Open.class::isInstance)
        .extracting(effect -> ((GossipEffect.Open) effect).to())
        .contains(PEER.gossipAddress());
  }

  @Test
  void an_outdated_accusation_is_ignored() {
    join(member("peer", 1, 4));
    join(OTHER);

    packet(OTHER, ping(), accused(PEER, 3, MemberState.SUSPECT));

    assertThat(state(PEER)).isEqualTo(MemberState.ALIVE);
  }

  @Test
  void a_leave_is_final() {
    join(PEER);
    join(OTHER);
    packet(PEER, ping(), accused(PEER, 1, MemberState.LEFT));

    packet(OTHER, ping(), accused(PEER, 9, MemberState.SUSPECT));
    packet(OTHER, ping(), new Rumor.Told(member("peer", 1, 99)));

    assertThat(state(PEER)).isEqualTo(MemberState.LEFT);
  }

  @Test
  void the_old_incarnation_goes_down_before_the_new_one_comes_up() {
    join(PEER);

    var events = events(packet(OTHER, ping(), new Rumor.Told(member("peer", 2, 0))));

    assertThat(events)
        .extracting(event -> event.getClass().getSimpleName() + event.member().id())
        .containsSubsequence("Downpeer#1", "Uppeer#2");
  }

  @Test
  void an_earlier_incarnation_is_ignored() {
    join(member("peer", 2, 0));

    var effects = packet(PEER, ping(), new Rumor.Told(PEER));

    assertThat(swim.member(PEER.id().name()).orElseThrow().id().incarnation()).isEqualTo(2);
    // The reply stops the earlier incarnation.
    assertThat(sentTo(effects, PEER))
        .flatExtracting(Packet::rumors)
        .contains(new Rumor.Told(member("peer", 2, 0)));
  }
}
