package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;

/** An effect of a {@link LeaseMachine}. */
public sealed interface LeaseEffect {
  record Send(NodeId to, QuorumMessage message) implements LeaseEffect {}

  /** Queues an input for the {@code NameGate}. Safety depends on the order of these inputs. */
  record ToGate(GateInput input) implements LeaseEffect {}

  record Publish(LeaseStatus status) implements LeaseEffect {}

  /** Sends {@code QuorumLost} to all owners. */
  record WarnOwners() implements LeaseEffect {}

  /** Kills the owners that were warned and still run. */
  record KillOwners() implements LeaseEffect {}

  /** The other nodes have been told that this one leaves. */
  record Left() implements LeaseEffect {}
}
