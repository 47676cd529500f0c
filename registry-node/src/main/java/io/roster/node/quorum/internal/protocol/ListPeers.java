package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.quorum.internal.protocol.MajorityMessage.Hello;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The linked nodes, and what each has last said about the majority list. */
final class ListPeers {
  private final Map<NodeName, NodeId> linked = new HashMap<>();

  /** The linked nodes that do not abstain. The value is empty until the first message. */
  private final Map<NodeId, Optional<Hello>> hellos = new LinkedHashMap<>();

  void link(NodeId peer) {
    Optional.ofNullable(linked.put(peer.name(), peer)).ifPresent(hellos::remove);
    hellos.put(peer, Optional.empty());
  }

  void unlink(NodeId peer) {
    linked.remove(peer.name(), peer);
    hellos.remove(peer);
  }

  /** The peer has voters, or runs the last release. */
  void abstain(NodeId peer) {
    hellos.remove(peer);
  }

  void heard(NodeId peer, Hello hello) {
    hellos.replace(peer, Optional.of(hello));
  }

  /** The peer counts as one that has said nothing yet. */
  void ignore(NodeId peer) {
    hellos.replace(peer, Optional.empty());
  }

  boolean isEmpty() {
    return linked.isEmpty();
  }

  Optional<NodeId> linked(NodeName name) {
    return Optional.ofNullable(linked.get(name));
  }

  Set<NodeId> takingPart() {
    return hellos.keySet();
  }

  boolean abstains(NodeName name) {
    return linked(name).filter(it -> !hellos.containsKey(it)).isPresent();
  }

  boolean anyAbstains() {
    return linked.size() > hellos.size();
  }

  /** Whether this node would know it if {@code node} had a list. */
  boolean hasHeard(NodeId node) {
    return node.equals(linked.get(node.name())) && (abstains(node.name()) || said(node, _ -> true));
  }

  boolean said(NodeId peer, Predicate<Hello> test) {
    return hellos.getOrDefault(peer, Optional.empty()).filter(test).isPresent();
  }

  List<NodeId> thatSaid(Predicate<Hello> test) {
    return hellos.keySet().stream().filter(it -> said(it, test)).toList();
  }
}
