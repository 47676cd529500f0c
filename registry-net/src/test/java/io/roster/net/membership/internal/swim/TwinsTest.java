package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two processes with one name and one incarnation. */
class TwinsTest extends OneMachine {

  private static final InetSocketAddress ELSEWHERE = OTHER.gossipAddress();

  @Test
  void a_seed_ping_from_a_twin_triggers_a_sync() {
    assertThat(opens(asks(ELSEWHERE, new Packet.AnyNode())))
        .singleElement()
        .satisfies(
            open -> {
              assertThat(open.to()).isEqualTo(ELSEWHERE);
              assertThat(open.first()).isInstanceOf(StreamMessage.Compare.class);
            });
  }

  @Test
  void own_pings_trigger_no_sync() {
    assertThat(asks(SELF.gossipAddress(), new Packet.AnyNode())).isEmpty();
    assertThat(asks(ELSEWHERE, new Packet.Named(SELF.id().name()))).isEmpty();
  }

  @Test
  void a_node_stops_if_a_sync_shows_that_its_twin_left() {
    var told = new StreamMessage.Known(gone(SELF), 0);
    var rows = new StreamMessage.Rows(PEER.id(), List.of(told), List.of());

    assertThat(step(new GossipInput.StreamReceived(-1, rows)))
        .contains(new GossipEffect.Superseded(SELF.id()));
    assertThat(packet(PEER, ping())).isEmpty();
  }

  @Test
  void a_node_stops_on_a_rumor_that_its_twin_left() {
    var effects = packet(PEER, ping(), accused(SELF, 1, MemberState.LEFT));

    assertThat(effects).containsExactly(new GossipEffect.Superseded(SELF.id()));
  }

  @Test
  void a_leaving_node_ignores_its_own_leave() {
    join(PEER);
    step(new GossipInput.Leave());

    var effects = packet(PEER, ping(), accused(SELF, 1, MemberState.LEFT));

    assertThat(effects).isNotEmpty().doesNotContain(new GossipEffect.Superseded(SELF.id()));
  }

  @Test
  void the_leave_of_the_losing_twin_ends_both() {
    join(PEER);
    var twin = at(PEER.gossipAddress().getPort() - 1, MemberState.LEFT);

    packet(OTHER, ping(), new Rumor.Told(twin));

    assertThat(state(PEER)).isEqualTo(MemberState.LEFT);
  }

  @Test
  void a_dead_member_at_another_address_triggers_a_sync() {
    join(PEER);
    var elsewhere = at(PEER.gossipAddress().getPort() + 1, MemberState.ALIVE);
    die(PEER);

    assertThat(opens(packet(elsewhere, ping())))
        .extracting(GossipEffect.Open::to)
        .containsExactly(elsewhere.gossipAddress());
  }

  @Test
  void a_live_member_at_another_address_is_occasionally_looked_up() {
    join(PEER);
    var elsewhere = at(PEER.gossipAddress().getPort() + 1, MemberState.ALIVE);
    var whoIs = new StreamMessage.WhoIs(PEER.id().name());
    int met = 0;
    for (int i = 0; i < 64; i++) {
      var opened = opens(packet(elsewhere, ping()));
      met += opened.size();
      assertThat(opened).extracting(GossipEffect.Open::first).allMatch(whoIs::equals);
      opened.forEach(open -> step(new GossipInput.StreamFailed(open.stream(), false)));
    }

    assertThat(met).isBetween(1, 12);
  }

  @Test
  void only_a_requested_lookup_reply_replaces_a_twin() {
    join(PEER);
    var twin = at(PEER.gossipAddress().getPort() + 1, MemberState.ALIVE);
    var thisIs = new StreamMessage.ThisIs(List.of(twin));
    step(new GossipInput.StreamReceived(99, thisIs));
    var unasked = swim.member(PEER.id().name()).orElseThrow();

    for (int i = 0; i < 64; i++) {
      opens(packet(twin, ping()))
          .forEach(open -> step(new GossipInput.StreamReceived(open.stream(), thisIs)));
    }

    assertThat(unasked.gossipAddress()).isEqualTo(PEER.gossipAddress());
    assertThat(swim.member(PEER.id().name()).orElseThrow().gossipAddress())
        .isEqualTo(twin.gossipAddress());
  }

  private void die(Member member) {
    step(new GossipInput.Check(member.id().name()));
    for (int i = 0; i < 1_000 && state(member) != MemberState.DEAD; i++) {
      now = Math.max(now, swim.wakeNanos());
      tick();
    }
    assertThat(state(member)).isEqualTo(MemberState.DEAD);
  }

  private static Member at(int port, MemberState state) {
    var address = new InetSocketAddress(PEER.gossipAddress().getAddress(), port);
    return new Member(PEER.id(), address, state, 0, PEER.metadata());
  }

  private List<GossipEffect> asks(InetSocketAddress from, Packet.Addressee whom) {
    return step(
        new GossipInput.Received(from, new Packet(SELF.id(), new Packet.Ping(7, whom), List.of())));
  }

  private static Member gone(Member member) {
    return new Member(member.id(), member.gossipAddress(), MemberState.LEFT, 1, member.metadata());
  }
}
