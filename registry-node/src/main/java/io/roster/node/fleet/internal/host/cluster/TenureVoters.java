package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.side.Voters;
import io.roster.node.quorum.internal.Tenure;
import java.util.Set;

/** The quorum of a running node, as its shards see it. */
public record TenureVoters(Tenure tenure) implements Voters {

  @Override
  public boolean isHeld() {
    return tenure.isHeld();
  }

  @Override
  public boolean isMajority(Set<NodeId> nodes) {
    Set<NodeName> voters = tenure.voters();
    return 2 * nodes.stream().map(NodeId::name).filter(voters::contains).count() > voters.size();
  }

  @Override
  public boolean mayHoldQuorum(NodeId node) {
    return tenure.mayHold(node);
  }
}
