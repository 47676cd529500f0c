package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.nodes.Nodes;
import io.roster.node.fleet.internal.side.DatabaseSide;
import io.roster.node.fleet.internal.store.NodeTable;
import java.util.Set;

/** The gossip of a running node, as its {@link DatabaseSide} sees it. */
public record SideGossip(Membership membership, Nodes.Network network, StoreIdentity identity)
    implements DatabaseSide.Gossip {

  @Override
  public NodeTable.Presence presence(Set<NodeId> reaches, long beats) {
    Member self = membership.self();
    return new NodeTable.Presence(self.id(), self.gossipAddress(), reaches, beats);
  }

  @Override
  public boolean hasLeft(NodeId node) {
    return membership
        .member(node.name())
        .filter(it -> it.id().equals(node) && it.state() == MemberState.LEFT)
        .isPresent();
  }

  @Override
  public void meet(NodeTable.Presence stranger) {
    // Gossip retries the members that have failed by itself.
    if (membership
        .member(stranger.node().name())
        .filter(it -> it.id().compareTo(stranger.node()) >= 0)
        .isEmpty()) {
      var _ = network.meet(stranger.gossip());
    }
  }

  @Override
  public void onOtherDatabase(NodeId peer) {
    identity.onCopy(peer);
  }
}
