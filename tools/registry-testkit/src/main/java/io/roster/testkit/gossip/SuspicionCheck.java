package io.roster.testkit.gossip;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * I5: a ping to a suspect includes the suspicion. Without faults, the refutation arrives in time
 * and no running node is declared dead.
 */
final class SuspicionCheck {

  private final GossipSim cluster;
  private final SimNode node;
  private final MergeCheck merge;
  private final Map<NodeName, Long> suspectedAtNanos = new HashMap<>();

  SuspicionCheck(GossipSim cluster, SimNode node, MergeCheck merge) {
    this.cluster = cluster;
    this.node = node;
    this.merge = merge;
  }

  /** Must run before {@link MergeCheck} records the step. */
  void stepped(List<GossipEffect> effects) {
    boolean suspects = node.swim().suspicions() > 0;
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Announce(MemberEvent event)) {
        announced(event);
      } else if (suspects
          && effect instanceof GossipEffect.Send(var to, Packet packet)
          && packet.body() instanceof Packet.Ping(_, Packet.Named(NodeName name))) {
        checkPing(name, to, packet);
      }
    }
  }

  private void checkPing(NodeName name, InetSocketAddress to, Packet packet) {
    if (!cluster.options().has(Extension.BUDDY)) {
      return;
    }
    var suspect =
        node.swim()
            .member(name)
            .filter(row -> row.state() == MemberState.SUSPECT && row.gossipAddress().equals(to))
            // If the suspicion started in this step, the ping may precede it.
            .filter(row -> merge.held(name).filter(row::equals).isPresent());
    Invariant.I5.require(
        suspect.isEmpty()
            || packet.rumors().stream().anyMatch(rumor -> accuses(rumor, suspect.get())),
        () -> "%s pings %s without its suspicion".formatted(node.id(), name));
  }

  private static boolean accuses(Rumor rumor, Member suspect) {
    return rumor instanceof Rumor.Accused
        && rumor.about().equals(suspect.id())
        && rumor.version() >= suspect.version();
  }

  private void announced(MemberEvent event) {
    var member = event.member();
    var name = member.id().name();
    if (event instanceof MemberEvent.Suspected) {
      suspectedAtNanos.put(name, cluster.simulation().nowNanos());
      return;
    }
    var since = suspectedAtNanos.remove(name);
    if (since != null && member.state() == MemberState.DEAD && cluster.isCalmSince(since)) {
      var subject = cluster.node(name.value());
      Invariant.I5.require(
          !subject.isRunning()
              || !subject.id().equals(member.id())
              // A superseded duplicate is correctly declared dead at its own address.
              || !subject.address().equals(member.gossipAddress()),
          () -> "%s declares %s dead, which runs".formatted(node.id(), member.id()));
    }
  }
}
