package io.roster.node.raftregistry.internal.handover;

import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** What the other nodes have announced, and whether this one may go on. */
final class PeerStages {
  final Set<NodeId> members = new HashSet<>();
  final Set<NodeId> linked = new HashSet<>();

  private final Map<NodeId, HandoverStage> stages = new HashMap<>();

  void heard(NodeId peer, HandoverStage stage) {
    stages.put(peer, stage);
  }

  /** A node that is cut off counts until its owners have ended. */
  void forgetGone(Predicate<NodeId> mayHold) {
    stages.keySet().removeIf(it -> !linked.contains(it) && !mayHold.test(it));
  }

  boolean allHaveVoters() {
    return areHeard(members);
  }

  boolean areAllHeard() {
    return areHeard(members) && areHeard(linked);
  }

  private boolean areHeard(Set<NodeId> nodes) {
    return stages.keySet().containsAll(nodes);
  }

  /** For an empty node. A busy importer's log can arrive before its stage. */
  boolean maySkipImport(boolean mayBegin, boolean isLogUsed) {
    return (mayBegin || anyHasReached(HandoverStage.IMPORTED) || (isLogUsed && areHeard(linked)))
        && allHaveReached(HandoverStage.IMPORTED);
  }

  boolean hasReached(NodeId peer, HandoverStage stage) {
    return !stages.getOrDefault(peer, HandoverStage.EMPTY).isBefore(stage);
  }

  boolean anyHasReached(HandoverStage stage) {
    return stages.values().stream().anyMatch(it -> !it.isBefore(stage));
  }

  /** The importing nodes that are furthest behind. All others wait for them. */
  List<NodeName> slowest() {
    var importing =
        Maps.filterValues(
            stages, it -> !it.hasNothingToImport() && it.isBefore(HandoverStage.IMPORTED));
    return importing.values().stream().min(Comparator.naturalOrder()).stream()
        .flatMap(least -> Maps.filterValues(importing, least::equals).keySet().stream())
        .map(NodeId::name)
        .sorted()
        .toList();
  }

  /** Of the nodes that have something to import. A node beyond the stage has seen them reach it. */
  boolean allHaveReached(HandoverStage stage) {
    return stages.values().stream().anyMatch(stage::isBefore)
        || stages.values().stream().allMatch(it -> it.hasNothingToImport() || it == stage);
  }
}
