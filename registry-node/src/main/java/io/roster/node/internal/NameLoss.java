package io.roster.node.internal;

import io.roster.core.identity.NodeId;

/**
 * Gossip has stopped, because another process has this node's name.
 *
 * @param isRefused whether that is a voter, which keeps its name. Otherwise it is a newer node
 */
public record NameLoss(NodeId to, boolean isRefused) {

  /** Why the node stops, and what its operator should do. */
  public String reason() {
    return isRefused
        ? GossipSetup.copyRefusal(to.name(), "(" + to + ")")
        : to + " has replaced this node; rename one of them";
  }
}
