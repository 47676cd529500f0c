package io.roster.testkit.gossip;

import io.roster.net.membership.Member;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * I9: rumors go only to known members, and an ack to an unknown address is no larger than the ping.
 * As an exception, an old incarnation is notified of its successor.
 */
record UnknownAddressCheck(GossipSim cluster, SimNode node, MergeCheck merge) {

  /** Must run before {@link MergeCheck} records the step. */
  void stepped(@Nullable GossipInput input, List<GossipEffect> effects) {
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Send(var to, Packet packet)
          && (!packet.rumors().isEmpty() || packet.body() instanceof Packet.Ack)
          && !isKnown(to)) {
        sent(input, to, packet);
      }
    }
  }

  private void sent(@Nullable GossipInput input, InetSocketAddress to, Packet packet) {
    boolean brief =
        packet.rumors().isEmpty()
            || (packet.body() instanceof Packet.RumorsOnly
                && packet.rumors().size() == 1
                && packet.rumors().getFirst() instanceof Rumor.Refuted);
    Invariant.I9.require(
        brief,
        () -> "%s sends %s to the unknown address %s".formatted(node.id(), packet.rumors(), to));
    if (packet.body() instanceof Packet.Ack
        && input instanceof GossipInput.Received(var from, Packet question)
        && from.equals(to)) {
      int sent = cluster.bytesOf(packet);
      int asked = cluster.bytesOf(question);
      Invariant.I9.require(
          sent <= asked,
          () -> "%s replies to %s with %d bytes for %d".formatted(node.id(), to, sent, asked));
    }
  }

  private boolean isKnown(InetSocketAddress to) {
    var there = cluster.at(to);
    if (there.isEmpty()) {
      return false;
    }
    var name = there.get().name();
    return node.swim().member(name).filter(row -> isAt(row, to)).isPresent()
        || merge.held(name).filter(row -> isAt(row, to)).isPresent();
  }

  private static boolean isAt(Member row, InetSocketAddress address) {
    return row.gossipAddress().equals(address);
  }
}
