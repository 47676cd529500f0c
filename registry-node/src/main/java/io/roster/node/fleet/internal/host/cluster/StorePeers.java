package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.host.ShardLinks;
import io.roster.node.fleet.internal.host.limit.Freeze;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.standin.StandIn;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exchanges the ids of the stores on each new link, and lets the nodes with the same store take
 * part. Thread-safe.
 */
public final class StorePeers {

  private final StoreIdentity identity;
  private final ShardLinks links;
  private final Freeze freeze;
  private final MemberWatch members;
  private final StandIn standIn;
  private final Set<NodeId> heard = ConcurrentHashMap.newKeySet();

  public StorePeers(
      StoreIdentity identity,
      ShardLinks links,
      Freeze freeze,
      MemberWatch members,
      StandIn standIn) {
    this.identity = identity;
    this.links = links;
    this.freeze = freeze;
    this.members = members;
    this.standIn = standIn;
  }

  public boolean hasNamedStore(NodeId peer) {
    return heard.contains(peer);
  }

  public void onLinkUp(NodeId peer) {
    if (!standIn.onLinkUp(peer)) {
      freeze.tell(peer);
      links.send(peer.name(), new FleetMessage.Store(identity.id()));
    }
  }

  public void onLinkDown(NodeId peer) {
    links.peers.remove(peer);
    heard.remove(peer);
    freeze.onLinkDown(peer);
    members.onLinkDown(peer);
  }

  public void onStore(NodeId peer, String id) {
    if (id.equals(identity.id())) {
      links.addPeer(peer);
      members.onLinkUp(peer);
    } else if (!heard.contains(peer)) {
      identity.onOtherId(peer, id);
    }
    heard.add(peer);
  }
}
