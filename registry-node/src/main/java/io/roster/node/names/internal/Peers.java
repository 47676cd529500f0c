package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.ProtocolLimits;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The membership, links and replicated streams of the other nodes. */
final class Peers {

  private static final int GONE_MAX = 4_096;

  private final NodeId self;
  private final int goneMax;
  private final TreeMap<NodeId, PeerStream> up = new TreeMap<>();
  private final TreeSet<NodeId> linked = new TreeSet<>();
  private final SequencedSet<NodeId> gone = new LinkedHashSet<>();

  /** Gone nodes with a link that is newer than their death. Gossip is about to report them. */
  private final TreeSet<NodeId> returning = new TreeSet<>();

  Peers(NodeId self, ProtocolLimits limits) {
    this.self = self;
    goneMax = limits.of(GONE_MAX, 2);
  }

  enum Status {
    SELF,
    REACHABLE,
    /** A member without a link. */
    UP,
    /** Failed, left or restarted. */
    GONE,
    /** Not yet reported by gossip, since its start or its return. */
    UNKNOWN
  }

  Status status(NodeId node) {
    if (node.equals(self)) {
      return Status.SELF;
    }
    if (up.containsKey(node)) {
      return linked.contains(node) ? Status.REACHABLE : Status.UP;
    }
    boolean replaced =
        node.name().equals(self.name())
            || up.keySet().stream()
                .anyMatch(
                    other ->
                        other.name().equals(node.name())
                            && other.incarnation() > node.incarnation());
    boolean isAway = gone.contains(node) && !returning.contains(node);
    return replaced || isAway ? Status.GONE : Status.UNKNOWN;
  }

  void up(NodeId node, PeerStream stream) {
    gone.remove(node);
    returning.remove(node);
    up.putIfAbsent(node, stream);
  }

  Optional<PeerStream> down(NodeId node) {
    gone.add(node);
    returning.remove(node);
    if (gone.size() > goneMax) {
      gone.removeFirst();
    }
    return Optional.ofNullable(up.remove(node));
  }

  void linked(NodeId node) {
    if (linked.add(node) && gone.contains(node)) {
      returning.add(node);
    }
  }

  void unlinked(NodeId node) {
    linked.remove(node);
    returning.remove(node);
  }

  Optional<PeerStream> stream(NodeId node) {
    return Optional.ofNullable(up.get(node));
  }

  boolean isReachable(NodeId node) {
    return up.containsKey(node) && linked.contains(node);
  }

  boolean linksMatchMembers() {
    return linked.equals(up.keySet());
  }

  /** Whether no claims of a reachable member are known to be missing. */
  boolean areCurrent() {
    return up.entrySet().stream()
        .allMatch(it -> it.getValue().isCurrent() || !linked.contains(it.getKey()));
  }

  List<NodeId> reachable() {
    return linked.stream().filter(up::containsKey).toList();
  }

  /** Selects the names of a dead node that this node releases. Each member takes a share. */
  Predicate<ProcessName> cleanupShare() {
    int rank = up.headMap(self).size();
    int members = up.size() + 1;
    return name -> Math.floorMod(name.hashCode(), members) == rank;
  }
}
