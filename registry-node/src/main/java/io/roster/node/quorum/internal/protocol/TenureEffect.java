package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;

/** An effect of a {@link TenureMachine}. */
public sealed interface TenureEffect {
  record Send(NodeId to, QuorumMessage message) implements TenureEffect {}

  /** Queues an input for the {@code NameGate}. Safety depends on the order of these inputs. */
  record ToGate(GateInput input) implements TenureEffect {}

  record Publish(TenureStatus status) implements TenureEffect {}

  /** Sends {@code QuorumLost} to all owners. */
  record WarnOwners() implements TenureEffect {}

  /** Kills the owners that were warned and still run. */
  record KillOwners() implements TenureEffect {}

  /** The other nodes have been told that this one leaves. */
  record Left() implements TenureEffect {}
}
