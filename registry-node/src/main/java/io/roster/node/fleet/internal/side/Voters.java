package io.roster.node.fleet.internal.side;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.Optional;
import java.util.Set;

/**
 * What the workers of the memory store need to know of the voters, or of the majority list that
 * takes their place. Thread-safe.
 */
public interface Voters {

  /** False for the majority list. */
  boolean areConfigured();

  /** Whether this node has a lease from a majority now. */
  boolean isHeld();

  /** Why this node has no lease. Empty if it has one, or is about to get its first. */
  Optional<String> refusal();

  Set<NodeName> list();

  /** Whether these nodes include more than half of the voters. */
  boolean isMajority(Set<NodeId> nodes);

  /** The other nodes that may have a lease. Meaningful while this node has one. */
  Set<NodeId> otherHolders();

  /** False once that node certainly has no lease. */
  boolean mayHoldQuorum(NodeId node);
}
