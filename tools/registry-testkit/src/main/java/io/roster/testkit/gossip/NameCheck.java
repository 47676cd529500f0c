package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.wire.Rumor;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;

/**
 * I10: a node stops if and only if it learns that another process with its name supersedes it. The
 * later incarnation wins, then the greater address. If two processes share an incarnation and one
 * leaves, both stop.
 */
final class NameCheck {

  private final SimNode node;
  private boolean replaced;

  NameCheck(SimNode node) {
    this.node = node;
  }

  void stepped(ReceivedRumors received, List<GossipEffect> effects) {
    Invariant.I10.require(
        effects.isEmpty() || !replaced,
        () -> "%s was replaced, and still emits %s".formatted(node.id(), effects));
    boolean superseded = isSuperseded(received);
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Superseded(NodeId by)) {
        Invariant.I10.require(
            superseded, () -> "%s stops for %s without being superseded".formatted(node.id(), by));
        replaced = true;
      }
    }
    Invariant.I10.require(
        replaced || !superseded, () -> "%s was superseded but keeps running".formatted(node.id()));
  }

  private boolean isSuperseded(ReceivedRumors received) {
    boolean superseded = received.from().isPresent() && isLater(received.from().get());
    for (Rumor rumor : received.rumors()) {
      superseded |= isLater(rumor.about()) || isTwinBefore(rumor) || hasTwinLeft(rumor);
    }
    return superseded;
  }

  private boolean isTwinBefore(Rumor rumor) {
    return rumor instanceof Rumor.Told(Member member)
        && member.id().equals(node.id())
        && isGreater(member.gossipAddress(), node.address());
  }

  /** Compares bytes, because host names can differ between nodes. */
  private static boolean isGreater(InetSocketAddress one, InetSocketAddress other) {
    int byHost =
        Arrays.compareUnsigned(one.getAddress().getAddress(), other.getAddress().getAddress());
    return byHost > 0 || (byHost == 0 && one.getPort() > other.getPort());
  }

  private boolean hasTwinLeft(Rumor rumor) {
    return rumor.about().equals(node.id())
        && MergeCheck.reports(rumor, MemberState.LEFT)
        && node.swim().self().state() != MemberState.LEFT;
  }

  private boolean isLater(NodeId other) {
    return other.incarnation() > node.id().incarnation() && other.name().equals(node.name());
  }
}
