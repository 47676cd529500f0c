package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeName;
import java.util.Map;
import java.util.Set;

/** What judges and the other nodes exchange. Encoded like a user's message, so only append. */
public sealed interface HealthMessage {

  ProbePath path();

  String padding();

  record Ping(ProbePath path, long id, String padding, Opinion opinion) implements HealthMessage {}

  /** Returns the padding, because a path may drop large packets in one direction only. */
  record Pong(ProbePath path, long id, String padding, long epochMillis, boolean allowsAside)
      implements HealthMessage {}

  /**
   * What a judge thinks.
   *
   * @param doubted nodes with late replies, which the other judges should watch closely too
   * @param aside the result of its last count
   * @param allowsAside whether all members take part, and allow that nodes are set aside
   * @param answering nodes that are accused or set aside, but reply promptly at present
   * @param spared those of the nodes in {@code seen} that it would leave in Hazelcast
   */
  record Opinion(
      Map<NodeName, Set<Symptom>> seen,
      Set<NodeName> doubted,
      Set<NodeName> aside,
      boolean allowsAside,
      Set<NodeName> answering,
      Set<NodeName> spared) {

    static final Opinion NONE = new Opinion(Map.of(), Set.of(), Set.of(), true, Set.of(), Set.of());

    Set<Symptom> of(NodeName node) {
      return seen.getOrDefault(node, Set.of());
    }

    boolean accuses(NodeName node) {
      return of(node).stream().anyMatch(Symptom::isHarmful);
    }
  }
}
