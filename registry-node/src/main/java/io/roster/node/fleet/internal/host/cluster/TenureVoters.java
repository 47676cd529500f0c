package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.side.Voters;
import io.roster.node.quorum.internal.Tenure;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The quorum of a running node, as its shards see it. Only the {@code holders} of copies make a
 * majority.
 */
public record TenureVoters(Tenure tenure, Supplier<Set<NodeId>> holders) implements Voters {

  @Override
  public boolean isHeld() {
    return tenure.isHeld();
  }

  @Override
  public boolean isMajority(Set<NodeId> nodes) {
    Set<NodeName> voters = tenure.list();
    var names = nodes.stream().filter(holders.get()::contains).map(NodeId::name);
    return 2 * names.filter(voters::contains).count() > voters.size();
  }

  @Override
  public boolean mayHoldQuorum(NodeId node) {
    return tenure.mayHold(node);
  }
}
