package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants after every step of every node. A violation throws {@link AssertionError}.
 */
final class GossipInvariants implements GossipSim.Observer {

  private final GossipSim cluster;
  private final Map<SimNode, NodeChecks> checks = new HashMap<>();

  /** The highest version that each incarnation has issued. */
  private final Map<NodeId, Long> versions = new HashMap<>();

  /** The member of each observer's last event, by name. */
  private final Map<SimNode, Map<String, Member>> views = new HashMap<>();

  private record NodeChecks(
      ClockCheck clock,
      NameCheck name,
      SuspicionCheck suspicion,
      UnknownAddressCheck unknown,
      RetransmitCheck retransmit,
      MergeCheck merge) {}

  GossipInvariants(GossipSim cluster) {
    this.cluster = cluster;
  }

  @Override
  public void stepped(SimNode node, @Nullable GossipInput input, List<GossipEffect> effects) {
    try {
      check(node, input, effects);
    } catch (AssertionError e) {
      throw cluster.simulation().failure(String.valueOf(e.getMessage()), e);
    }
  }

  private void check(SimNode node, @Nullable GossipInput input, List<GossipEffect> effects) {
    versions.merge(node.id(), node.swim().self().version(), Math::max);
    var received = ReceivedRumors.by(node, input);
    long now = cluster.simulation().nowNanos();
    var own = checks.computeIfAbsent(node, this::newChecks);
    own.clock().stepped(now, effects);
    own.name().stepped(received, effects);
    own.suspicion().stepped(effects);
    own.unknown().stepped(input, effects);
    own.retransmit().stepped(input, received, effects);
    own.merge().stepped(received.rumors(), effects);
    checkBounds(node);
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Send(_, Packet packet)) {
        sent(node, packet);
      } else if (effect instanceof GossipEffect.Announce(MemberEvent event)) {
        announced(node, event);
      }
    }
  }

  private NodeChecks newChecks(SimNode node) {
    var merge = new MergeCheck(node, cluster.options().membersMax());
    return new NodeChecks(
        new ClockCheck(node, cluster.simulation().nowNanos()),
        new NameCheck(node),
        new SuspicionCheck(cluster, node, merge),
        new UnknownAddressCheck(cluster, node, merge),
        new RetransmitCheck(cluster, node),
        merge);
  }

  /** I7: the number of members bounds the state. */
  private static void checkBounds(SimNode node) {
    var swim = node.swim();
    Invariant.I7.require(
        swim.suspicions() < swim.upCount() && swim.pendingRumors() <= swim.digest().members(),
        () ->
            "%s: %d suspicions of %d, %d rumors of %d"
                .formatted(
                    node.id(),
                    swim.suspicions(),
                    swim.upCount(),
                    swim.pendingRumors(),
                    swim.digest().members()));
  }

  /** I8: every accuser counts once, and nobody accuses itself. */
  private static void accused(SimNode node, Rumor.Accused news) {
    var accusers = news.accusers();
    Invariant.I8.require(
        Set.copyOf(accusers).size() == accusers.size()
            && (news.state() == MemberState.LEFT || !accusers.contains(news.about().name())),
        () -> "%s reports the accusers %s of %s".formatted(node.id(), accusers, news.about()));
  }

  /** I7: packets fit the size limit. I1: only a member itself raises its version. */
  private void sent(SimNode node, Packet packet) {
    int bytes = cluster.bytesOf(packet);
    Invariant.I7.require(
        bytes <= GossipOptions.PACKET_BYTES_MAX,
        () -> "%s sends %d bytes".formatted(node.id(), bytes));
    for (Rumor rumor : packet.rumors()) {
      if (rumor instanceof Rumor.Accused news) {
        accused(node, news);
      }
      var given = versions.get(rumor.about());
      if (given != null) {
        Invariant.I1.require(
            rumor.version() <= given,
            () ->
                "%s sends version %d of %s, which has issued %d"
                    .formatted(node.id(), rumor.version(), rumor.about(), given));
      }
    }
  }

  /**
   * I12: up and down alternate, with the old incarnation first. I1, I4: versions never decrease.
   */
  private void announced(SimNode node, MemberEvent event) {
    var view = views.computeIfAbsent(node, _ -> new HashMap<>());
    Member member = event.member();
    var name = member.id().name().value();
    var before = view.get(name);
    switch (event) {
      case MemberEvent.Up _ -> {
        Invariant.I12.require(
            member.isUp(), () -> "%s: up in state %s".formatted(node.id(), member));
        if (before != null) {
          Invariant.I12.require(
              !before.isUp(), () -> "%s: %s is up twice".formatted(node.id(), member.id()));
          Invariant.I4.require(
              isLater(member, before),
              () ->
                  "%s: %s returned without a newer version after %s"
                      .formatted(node.id(), member, before));
        }
      }
      case MemberEvent.Down _ -> {
        Invariant.I12.require(
            !member.isUp(), () -> "%s: down in state %s".formatted(node.id(), member));
        Invariant.I12.require(
            before == null || (before.isUp() && before.id().equals(member.id())),
            () -> "%s: %s goes down, but was %s".formatted(node.id(), member.id(), before));
      }
      case MemberEvent.Suspected _, MemberEvent.Refuted _, MemberEvent.Updated _ -> {
        Invariant.I12.require(
            before == null || (before.isUp() && before.id().equals(member.id())),
            () -> "%s: %s, but %s".formatted(node.id(), event, before));
        Invariant.I1.require(
            before == null || member.version() >= before.version(),
            () -> "%s: %s is older than %s".formatted(node.id(), event, before));
      }
    }
    view.put(name, member);
  }

  /** A later incarnation, a duplicate at another address, or a newer version. */
  private static boolean isLater(Member member, Member before) {
    if (!member.id().equals(before.id())) {
      return member.id().incarnation() > before.id().incarnation();
    }
    return before.state() == MemberState.DEAD
        && (member.version() > before.version()
            || !member.gossipAddress().equals(before.gossipAddress()));
  }
}
