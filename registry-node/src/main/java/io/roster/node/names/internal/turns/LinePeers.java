package io.roster.node.names.internal.turns;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.Doubling;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The linked nodes, and whose waiters this node lets go first.
 *
 * <p>A node that lets a turn pass is passed over with all its waiters until it replies. If that
 * happens again before it has taken a turn, it is also passed over for a time that doubles. Its
 * waiters can still compete.
 */
final class LinePeers {

  private static final long FIRST_PENALTY_NANOS = 8 * WaitingLines.SILENCE_NANOS;
  private static final long PENALTY_NANOS_MAX = 16 * FIRST_PENALTY_NANOS;

  /** A node that is heeded for this long without a lapse starts afresh. */
  private static final long PARDON_NANOS = 4 * FIRST_PENALTY_NANOS;

  private final Map<NodeId, Peer> current = new LinkedHashMap<>();
  private Set<NodeName> aside = Set.of();

  private static final class Peer {
    boolean owesReply;
    int lapses;
    long heededNanos = Long.MIN_VALUE;
  }

  void linkUp(NodeId node) {
    current.putIfAbsent(node, new Peer());
  }

  void linkDown(NodeId node) {
    current.remove(node);
  }

  void setAside(Set<NodeName> nodes) {
    current.keySet().stream().filter(this::isAside).forEach(this::pardon);
    aside = nodes;
  }

  Set<NodeId> current() {
    return current.keySet();
  }

  boolean isAside(NodeId node) {
    return aside.contains(node.name());
  }

  boolean isHeeded(NodeId node, long nowNanos) {
    Peer peer = current.get(node);
    return peer != null && !peer.owesReply && nowNanos >= peer.heededNanos && !isAside(node);
  }

  void lapsed(NodeId node, long nowNanos) {
    Peer peer = Objects.requireNonNull(current.get(node));
    peer.owesReply = true;
    peer.lapses = nowNanos > peer.heededNanos + PARDON_NANOS ? 1 : peer.lapses + 1;
    peer.heededNanos =
        peer.lapses == 1
            ? nowNanos
            : nowNanos + Doubling.delay(FIRST_PENALTY_NANOS, PENALTY_NANOS_MAX, peer.lapses - 2);
  }

  /** Its next lapse counts as the first. */
  void pardon(NodeId node) {
    Objects.requireNonNull(current.get(node)).heededNanos = Long.MIN_VALUE;
  }

  void replied(NodeId node) {
    Objects.requireNonNull(current.get(node)).owesReply = false;
  }
}
