package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import java.util.List;
import java.util.Set;

/** What the {@link LeaseMachine} tells the gate of the names. */
public sealed interface GateInput {
  /** The lease has begun, or its end or the other possible holders have changed. */
  record Held(long untilNanos, Set<NodeId> otherHolders) implements GateInput {}

  /** The lease has run out. The owners may run until {@link Ended}. */
  record Lost() implements GateInput {}

  record Ended() implements GateInput {}

  record Asked(NodeId by, List<QuorumMessage.Question> questions) implements GateInput {}

  record Told(NodeId by, List<QuorumMessage.Ownership> ownerships) implements GateInput {}
}
