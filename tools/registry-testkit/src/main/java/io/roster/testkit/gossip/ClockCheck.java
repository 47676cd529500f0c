package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.StreamMessage;
import java.util.List;

/**
 * I11: a node uses only elapsed time. The wall clock changes neither its timers nor its identity,
 * and it sends no timestamps of its own clock.
 */
final class ClockCheck {

  private final SimNode node;
  private final NodeId id;

  /** The offset of the node's clock at its first step. */
  private final long aheadNanos;

  ClockCheck(SimNode node, long nowNanos) {
    this.node = node;
    this.id = node.id();
    this.aheadNanos = node.steppedAtNanos() - nowNanos;
  }

  void stepped(long nowNanos, List<GossipEffect> effects) {
    long late = nowNanos + aheadNanos - node.steppedAtNanos();
    Invariant.I11.require(
        late == 0, () -> "the clock of %s was moved by %d ns".formatted(id, -late));
    Invariant.I11.require(
        node.swim().self().id().equals(id),
        () -> "%s is %s now".formatted(id, node.swim().self().id()));
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Send(_, Packet packet)) {
        Invariant.I11.require(
            packet.from().equals(id), () -> "%s sends as %s".formatted(id, packet.from()));
      } else if (effect instanceof GossipEffect.Write(_, StreamMessage.Rows(_, var rows, _), _)) {
        rows.forEach(row -> checkDownTime(row, nowNanos));
      }
    }
  }

  private void checkDownTime(StreamMessage.Known row, long nowNanos) {
    Invariant.I11.require(
        row.downMillis() >= 0 && row.downMillis() <= nowNanos / 1_000_000,
        () ->
            "%s reports that %s is down for %d ms"
                .formatted(id, row.member().id(), row.downMillis()));
  }
}
