package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.side.Voters;
import io.roster.node.quorum.internal.Majority;
import java.util.Optional;
import java.util.Set;

/** The majority of a running node, as its shards see it. */
public record TenureVoters(Majority majority, boolean areConfigured) implements Voters {

  @Override
  public boolean isHeld() {
    return majority.isHeld();
  }

  @Override
  public Optional<String> refusal() {
    if (majority.isHeld() || majority.isStarting()) {
      return Optional.empty();
    }
    return Optional.of(areConfigured ? "it has no quorum" : majority.refusal());
  }

  /** A lease without a list is that of a node that is not part of a cluster. */
  @Override
  public boolean isMajority(Set<NodeId> nodes) {
    return majority.list().isEmpty() ? !nodes.isEmpty() && isHeld() : majority.isMajority(nodes);
  }

  @Override
  public Set<NodeName> list() {
    return majority.list();
  }

  @Override
  public Set<NodeId> otherHolders() {
    return majority.status().otherHolders();
  }

  @Override
  public boolean mayHoldQuorum(NodeId node) {
    return majority.mayHold(node);
  }
}
