package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGeneratorFactory;

/** Base class for tests of a single machine with a manual clock. */
abstract class OneMachine {

  static final Member SELF = member("self", 5, 0);
  static final Member PEER = member("peer", 1, 0);
  static final Member OTHER = member("other", 1, 0);

  final Swim swim;
  long now = 1_000_000_000L;

  OneMachine() {
    this(GossipOptions.lan());
  }

  OneMachine(GossipOptions options) {
    swim = new Swim(SELF, options, RandomGeneratorFactory.of("L64X128MixRandom").create(1));
  }

  Packet.Ping firstPing(Member member, List<GossipEffect> effects) {
    return (Packet.Ping) sentTo(effects, member).getFirst().body();
  }

  List<GossipEffect> step(GossipInput input) {
    return swim.handle(input, now);
  }

  List<GossipEffect> tick() {
    return swim.tick(now);
  }

  List<GossipEffect> packet(Member from, Packet.Body body, Rumor... rumors) {
    return step(
        new GossipInput.Received(
            from.gossipAddress(), new Packet(from.id(), body, List.of(rumors))));
  }

  /** Adds a member to the view. */
  void join(Member member) {
    packet(member, new Packet.RumorsOnly(), new Rumor.Told(member));
    // Drain the rumors about the join.
    now += 10_000_000_000L;
    for (int i = 0; i < 20; i++) {
      now = Math.min(Math.max(now, swim.wakeNanos()), now + 1_000_000_000L);
      tick();
    }
  }

  MemberState state(Member member) {
    return swim.member(member.id().name()).orElseThrow().state();
  }

  static Packet.Body ping() {
    return new Packet.Ping(1, new Packet.Named(SELF.id().name()));
  }

  static Rumor accused(Member about, long version, MemberState state) {
    return new Rumor.Accused(about.id(), version, state, List.of(new NodeName("someone")));
  }

  static List<GossipEffect.Open> opens(List<GossipEffect> effects) {
    return effects.stream()
        .filter(GossipEffect.Open.class::isInstance)
        .map(GossipEffect.Open.class::cast)
        .toList();
  }

  static void noteEcho(GossipEffect effect, List<GossipEffect.Echo> into) {
    if (effect instanceof GossipEffect.Echo echo) {
      into.add(echo);
    }
  }

  void echo(GossipEffect.Echo echo) {
    packet(SELF, new Packet.Ping(echo.sequence(), new Packet.Named(SELF.id().name())));
  }

  static List<Packet> sentTo(List<GossipEffect> effects, Member peer) {
    var packets = new ArrayList<Packet>();
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Send(var to, var packet)
          && to.equals(peer.gossipAddress())) {
        packets.add(packet);
      }
    }
    return packets;
  }

  static List<Packet> bodies(List<Packet> packets, Class<? extends Packet.Body> kind) {
    return packets.stream().filter(packet -> kind.isInstance(packet.body())).toList();
  }

  static List<MemberEvent> events(List<GossipEffect> effects) {
    var events = new ArrayList<MemberEvent>();
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Announce(var event)) {
        events.add(event);
      }
    }
    return events;
  }

  static Member member(String name, long incarnation, long version) {
    int port = 1_000 + Math.floorMod(name.hashCode(), 10_000);
    return new Member(
        new NodeId(new NodeName(name), incarnation),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        MemberState.ALIVE,
        version,
        NodeMetadata.PLAIN);
  }
}
