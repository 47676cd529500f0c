package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import java.util.List;
import java.util.Set;

/** What the {@link TenureMachine} tells the gate of the names. */
public sealed interface GateInput {
  /**
   * The lease has begun, or its end or the other possible holders have changed. The {@code
   * skippable} ones are known not to have an older release.
   */
  record Held(long untilNanos, Set<NodeId> otherHolders, Set<NodeId> skippable)
      implements GateInput {}

  /** The lease has run out. The owners may run until {@link Ended}. */
  record Lost() implements GateInput {}

  record Ended() implements GateInput {}

  /** Whether this node knows that it is set aside and does not reply promptly. */
  record SetAside(boolean isAside) implements GateInput {}

  record Asked(NodeId by, List<QuorumMessage.Question> questions) implements GateInput {}

  /** {@code isVote} if this run of a voter has granted a round, so that its silence is over. */
  record Told(NodeId by, QuorumMessage.Tell tell, boolean isVote) implements GateInput {}
}
