package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepliesTest extends OneMachine {

  @Test
  void a_ping_for_this_node_is_acknowledged() {
    var effects = packet(PEER, new Packet.Ping(7, new Packet.Named(SELF.id().name())));

    assertThat(sentTo(effects, PEER))
        .extracting(Packet::body)
        .contains(new Packet.Ack(7, SELF.id()));
  }

  @Test
  void a_ping_for_another_name_is_ignored() {
    var effects = packet(PEER, new Packet.Ping(7, new Packet.Named(new NodeName("ghost"))));

    assertThat(sentTo(effects, PEER)).isEmpty();
  }

  @Test
  void an_unknown_sender_gets_no_rumors() {
    join(OTHER);
    packet(OTHER, new Packet.RumorsOnly(), new Rumor.Told(member("third", 1, 0)));

    var effects = packet(PEER, new Packet.Ping(7, new Packet.AnyNode()));

    assertThat(sentTo(effects, PEER))
        .singleElement()
        .extracting(Packet::rumors)
        .isEqualTo(List.of());
  }

  @Test
  void an_earlier_incarnation_at_another_address_gets_a_minimal_reply() {
    var earlier = new NodeId(SELF.id().name(), SELF.id().incarnation() - 1);
    join(member("peer", 2, 7));
    var elsewhere = OTHER.gossipAddress();

    var own =
        step(
            new GossipInput.Received(
                elsewhere, new Packet(earlier, new Packet.RumorsOnly(), List.of())));
    var peers =
        step(
            new GossipInput.Received(
                elsewhere, new Packet(PEER.id(), new Packet.RumorsOnly(), List.of())));

    assertThat(sentTo(own, OTHER))
        .containsExactly(new Packet(SELF.id(), new Packet.RumorsOnly(), List.of()));
    assertThat(sentTo(peers, OTHER))
        .singleElement()
        .extracting(Packet::rumors)
        .isEqualTo(List.of(new Rumor.Refuted(new NodeId(PEER.id().name(), 2), 7, 7)));
  }

  @Test
  void an_accusation_goes_only_to_the_known_address() {
    join(PEER);
    join(OTHER);
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));
    var elsewhere = member("elsewhere", 1, 0);

    var effects =
        step(
            new GossipInput.Received(
                elsewhere.gossipAddress(),
                new Packet(PEER.id(), new Packet.RumorsOnly(), List.of())));

    assertThat(sentTo(effects, elsewhere)).isEmpty();
    assertThat(sentTo(effects, PEER)).flatExtracting(Packet::rumors).isNotEmpty();
  }

  @Test
  void a_suspect_behind_nat_is_synced_at_its_known_address() {
    var joins = packet(OTHER, ping(), new Rumor.Told(OTHER), new Rumor.Told(PEER));
    opens(joins).forEach(sync -> step(new GossipInput.StreamFailed(sync.stream(), false)));
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));
    var translated = member("router", 1, 0).gossipAddress();

    var effects =
        step(new GossipInput.Received(translated, new Packet(PEER.id(), ping(), List.of())));

    assertThat(opens(effects))
        .extracting(GossipEffect.Open::to)
        .containsExactly(PEER.gossipAddress(), translated);
  }

  @Test
  void relayed_packets_carry_rumors_only_to_known_addresses() {
    join(PEER);
    join(OTHER);

    var stranger = relayed(member("stranger", 1, 0), member("ghost", 1, 0));
    var member = relayed(PEER, OTHER);

    for (var sent : List.of(stranger, member)) {
      assertThat(sent)
          .extracting(packet -> packet.body().getClass().getSimpleName())
          .containsExactly("Ping", "Nack", "Ack");
    }
    assertThat(stranger).allMatch(packet -> packet.rumors().isEmpty());
    assertThat(member).noneMatch(packet -> packet.rumors().isEmpty());
  }

  /** The relayed ping, nack and ack. Each step queues a new rumor. */
  private List<Packet> relayed(Member asker, Member target) {
    var request = new Packet.PingRequest(7, target.id().name(), target.gossipAddress());
    var sent = bodies(sentTo(packet(asker, request, fresh(asker, 1)), target), Packet.Ping.class);
    now += GossipOptions.lan().probeTimeout().toNanos();
    var late = packet(OTHER, new Packet.RumorsOnly(), fresh(asker, 2));
    long sequence = ((Packet.Ping) sent.getFirst().body()).sequence();
    var ack = packet(target, new Packet.Ack(sequence, target.id()), fresh(asker, 3));
    var all = new ArrayList<>(sent);
    all.addAll(bodies(sentTo(late, asker), Packet.Nack.class));
    all.addAll(bodies(sentTo(ack, asker), Packet.Ack.class));
    return all;
  }

  private Rumor fresh(Member asker, int number) {
    return new Rumor.Told(member("for-" + asker.id().name().value() + number, 1, 0));
  }

  @Test
  void a_node_ignores_its_own_seed_ping() {
    assertThat(packet(SELF, new Packet.Ping(7, new Packet.AnyNode()))).isEmpty();
  }
}
