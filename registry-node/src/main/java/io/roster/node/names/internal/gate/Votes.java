package io.roster.node.names.internal.gate;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The voters' replies to one question, and the nodes that they do not clear.
 *
 * <p>If two nodes want a name, their majorities share a voter, and its later reply lists the
 * earlier asker. So they cannot skip each other.
 */
final class Votes {
  private final int majority;

  /** By name, so that two runs of a voter count once. A voter without a list clears nobody. */
  private final Map<NodeName, Optional<Set<NodeId>>> lists = new LinkedHashMap<>(4);

  Votes(int voters) {
    majority = voters / 2 + 1;
  }

  void add(NodeName voter, Optional<Set<NodeId>> rivals) {
    lists.put(voter, rivals);
  }

  void clear() {
    lists.clear();
  }

  boolean hasMajority() {
    return lists.size() >= majority;
  }

  /** Whether asking this voter again could gain nothing. */
  boolean clearsAll(NodeName voter) {
    return lists.getOrDefault(voter, Optional.empty()).filter(Set::isEmpty).isPresent();
  }

  /** A listed node counts even if it is no known holder, because its lease may have just begun. */
  Set<NodeId> uncleared(Set<NodeId> holders) {
    var nodes = new LinkedHashSet<NodeId>();
    int listing = 0;
    for (var list : lists.values()) {
      if (list.isPresent()) {
        listing++;
        nodes.addAll(list.get());
      }
    }
    if (listing < majority) {
      nodes.addAll(holders);
    }
    nodes.removeIf(this::isCleared);
    return nodes;
  }

  private boolean isCleared(NodeId node) {
    return lists.values().stream()
            .flatMap(Optional::stream)
            .filter(it -> !it.contains(node))
            .count()
        >= majority;
  }
}
