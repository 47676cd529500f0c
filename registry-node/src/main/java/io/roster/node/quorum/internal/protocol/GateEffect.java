package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.names.internal.NamesEffect;
import java.util.Set;

/** An effect that the {@link NameGate} adds to those of its table. */
public sealed interface GateEffect extends NamesEffect.OfGate {
  record Send(NodeId to, QuorumMessage message) implements GateEffect {}

  record ToLeases(LeaseInput input) implements GateEffect {}

  /** These processes may have no claim in the table, but must also end with the lost lease. */
  record EndOwners(Set<Pid> owners) implements GateEffect {}
}
