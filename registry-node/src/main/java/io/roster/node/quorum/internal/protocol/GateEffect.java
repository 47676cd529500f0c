package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import java.util.Set;

/** What the gate of the names asks of the quorum. */
public sealed interface GateEffect {
  record Send(NodeId to, QuorumMessage message) implements GateEffect {}

  record ToTenure(TenureInput input) implements GateEffect {}

  /** These processes may have no claim in the table, but must also end with the lost lease. */
  record EndOwners(Set<Pid> owners) implements GateEffect {}
}
