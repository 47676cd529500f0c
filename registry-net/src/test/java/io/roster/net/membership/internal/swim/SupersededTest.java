package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class SupersededTest extends OneMachine {

  @Test
  void a_rumor_about_a_later_incarnation_stops_the_node() {
    var effects = packet(PEER, ping(), new Rumor.Told(member("self", 6, 0)));

    assertThat(effects).contains(new GossipEffect.Superseded(new NodeId(new NodeName("self"), 6)));
    assertThat(packet(PEER, ping())).isEmpty();
    assertThat(swim.wakeNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void no_effects_follow_the_stop() {
    var later = member("self", 6, 0);
    var rows =
        List.of(new StreamMessage.Known(later, 0), new StreamMessage.Known(member("new", 1, 0), 0));

    var effects =
        step(
            new GossipInput.StreamReceived(-1, new StreamMessage.Rows(PEER.id(), rows, List.of())));

    assertThat(effects).last().isEqualTo(new GossipEffect.Superseded(later.id()));
  }

  @Test
  void a_twin_with_a_greater_address_stops_the_node() {
    var before = twinOf(SELF, SELF.gossipAddress().getPort() + 2);

    var effects = step(new GossipInput.StreamReceived(-1, compare(before)));

    assertThat(effects).contains(new GossipEffect.Superseded(SELF.id()));
  }

  @Test
  void a_sync_informs_the_losing_twin() {
    join(PEER);
    var behind = twinOf(PEER, PEER.gossipAddress().getPort() - 1);

    var effects = step(new GossipInput.StreamReceived(-1, compare(behind)));

    var rows = List.of(new StreamMessage.Known(PEER, 0));
    assertThat(effects)
        .containsExactly(
            new GossipEffect.Write(-1, new StreamMessage.Rows(SELF.id(), rows, List.of()), true));
  }

  private StreamMessage compare(Member from) {
    return new StreamMessage.Compare(from, swim.digest());
  }

  private Member twinOf(Member member, int port) {
    var address = new InetSocketAddress(member.gossipAddress().getAddress(), port);
    return new Member(member.id(), address, MemberState.ALIVE, 0, member.metadata());
  }

  @Test
  void any_packet_from_a_later_incarnation_stops_the_node() {
    var later = new NodeId(SELF.id().name(), SELF.id().incarnation() + 1);

    var effects =
        step(
            new GossipInput.Received(
                PEER.gossipAddress(), new Packet(later, new Packet.RumorsOnly(), List.of())));

    assertThat(effects).contains(new GossipEffect.Superseded(later));
  }
}
