package io.roster.node.fleet.internal.side;

import io.roster.core.identity.NodeId;
import java.util.Set;

/** What the workers of the memory store need to know of the quorum. Thread-safe. */
public interface Voters {

  /** Whether this node has a lease from a majority now. */
  boolean isHeld();

  /** Whether these nodes include more than half of the voters. */
  boolean isMajority(Set<NodeId> nodes);

  /** False once that node certainly has no lease. */
  boolean mayHoldQuorum(NodeId node);
}
