package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import java.util.Set;

/** An effect of a {@link TenureMachine}. */
public sealed interface TenureEffect {
  record Send(NodeId to, QuorumMessage message) implements TenureEffect {}

  /** The lease has begun, or its end or the other possible holders have changed. */
  record Held(long untilNanos, Set<NodeId> otherHolders) implements TenureEffect {}

  /** The lease has run out. The owners may run until {@link KillOwners}. */
  record Lost() implements TenureEffect {}

  record Publish(TenureStatus status) implements TenureEffect {}

  /** Sends {@code QuorumLost} to all owners. */
  record WarnOwners() implements TenureEffect {}

  /** Kills the owners that were warned and still run. */
  record KillOwners() implements TenureEffect {}

  /** The other nodes have been told that this one leaves. */
  record Left() implements TenureEffect {}
}
