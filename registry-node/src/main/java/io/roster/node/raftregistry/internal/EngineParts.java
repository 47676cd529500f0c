package io.roster.node.raftregistry.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.machine.Scheduler;
import io.roster.core.time.HybridClock;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.raftregistry.internal.state.RegistryData;
import java.util.function.Consumer;

/** What the parts of the engine share. All of them are confined to {@code thread}. */
record EngineParts(
    NodeId self,
    Scheduler thread,
    HybridClock clock,
    ReplicatedLog log,
    TenureQueue queue,
    RegistryData data,
    Replica replica,
    Consumer<NamesEffect> effects) {

  /** Whether this node is among the voters that count. */
  boolean isVoter() {
    return log.status().change().list().contains(self.name());
  }
}
