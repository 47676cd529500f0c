package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.Simulation;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class GossipInvariantsTest {

  private final GossipSim cluster = joined();
  private final GossipInvariants invariants = new GossipInvariants(cluster);
  private final SimNode observer = cluster.node("n0");
  private final Member peer = cluster.node("n1").swim().self();

  @Test
  void detects_a_forged_version() {
    invariants.stepped(cluster.node("n1"), null, List.of());

    holds(told(peer));
    breaks(told(as(MemberState.ALIVE, 1)), "sends version 1");
  }

  @Test
  void detects_an_oversized_packet() {
    breaks(news(Collections.nCopies(60, new Rumor.Told(peer))), "bytes");
  }

  @Test
  void detects_a_duplicate_accuser() {
    var accuser = new NodeName("n2");

    holds(accused(List.of(accuser)));
    breaks(accused(List.of(accuser, accuser)), "accusers");
  }

  @Test
  void detects_a_self_accusation() {
    breaks(accused(List.of(peer.id().name())), "accusers");
  }

  @Test
  void detects_a_second_up_event() {
    holds(new GossipEffect.Announce(new MemberEvent.Up(peer)));
    breaks(new GossipEffect.Announce(new MemberEvent.Up(peer)), "up twice");
  }

  @Test
  void detects_a_new_incarnation_before_the_old_one_is_down() {
    holds(new GossipEffect.Announce(new MemberEvent.Up(peer)));
    breaks(new GossipEffect.Announce(new MemberEvent.Up(nextStart())), "up twice");
  }

  @Test
  void detects_a_return_without_a_newer_version() {
    holds(new GossipEffect.Announce(new MemberEvent.Down(as(MemberState.DEAD, 0))));
    breaks(new GossipEffect.Announce(new MemberEvent.Up(peer)), "without a newer version");
  }

  @Test
  void detects_a_return_after_a_leave() {
    holds(new GossipEffect.Announce(new MemberEvent.Down(as(MemberState.LEFT, 1))));
    breaks(
        new GossipEffect.Announce(new MemberEvent.Up(as(MemberState.ALIVE, 2))),
        "without a newer version");
  }

  @Test
  void detects_a_second_down_event() {
    holds(new GossipEffect.Announce(new MemberEvent.Down(as(MemberState.LEFT, 1))));
    breaks(new GossipEffect.Announce(new MemberEvent.Down(as(MemberState.DEAD, 1))), "goes down");
  }

  @Test
  void detects_an_outdated_suspicion() {
    holds(new GossipEffect.Announce(new MemberEvent.Refuted(as(MemberState.ALIVE, 5))));
    breaks(
        new GossipEffect.Announce(new MemberEvent.Suspected(as(MemberState.SUSPECT, 4))),
        "is older than");
  }

  private void holds(GossipEffect effect) {
    assertThatCode(() -> stepped(effect)).doesNotThrowAnyException();
  }

  private void breaks(GossipEffect effect, String message) {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> stepped(effect))
        .withMessageContaining(message);
  }

  private void stepped(GossipEffect effect) {
    invariants.stepped(observer, null, List.of(effect));
  }

  private Member as(MemberState state, long version) {
    return new Member(peer.id(), peer.gossipAddress(), state, version, peer.metadata());
  }

  private Member nextStart() {
    var id = new NodeId(peer.id().name(), peer.id().incarnation() + 1);
    return new Member(id, peer.gossipAddress(), MemberState.ALIVE, 0, peer.metadata());
  }

  private GossipEffect accused(List<NodeName> accusers) {
    return news(List.of(new Rumor.Accused(peer.id(), 0, MemberState.SUSPECT, accusers)));
  }

  private GossipEffect told(Member member) {
    return news(List.of(new Rumor.Told(member)));
  }

  private GossipEffect news(List<Rumor> rumors) {
    return new GossipEffect.Send(
        peer.gossipAddress(), new Packet(observer.id(), new Packet.RumorsOnly(), rumors));
  }

  private static GossipSim joined() {
    var simulation = new Simulation(1);
    var cluster = new GossipSim(simulation, LinkQuality.lan(), GossipOptions.lan());
    cluster.startJoined(3);
    return cluster;
  }
}
