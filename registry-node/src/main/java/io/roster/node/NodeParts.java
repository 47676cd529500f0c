package io.roster.node;

import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.entry.ClientAcceptor;
import io.roster.net.membership.udp.GossipMembership;
import io.roster.net.nodes.Nodes;
import io.roster.net.transport.netty.NettyTransport;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.KeptStates;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.names.GlobalNames;
import io.roster.node.toolbox.Toolbox;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The running parts of one node. Immutable.
 *
 * @param system its processes
 * @param network who is in the cluster, and the links there
 * @param arbiter the Hazelcast member below the names
 * @param names the names of the cluster
 * @param served what others use this node for
 */
record NodeParts(
    ProcessSystem system,
    Network network,
    HazelcastArbiter arbiter,
    GlobalNames names,
    Served served) {

  /**
   * What leads to other nodes.
   *
   * @param membership who is in the cluster
   * @param transport the links
   * @param replacement whether another start of its name has taken its place there
   */
  record Network(GossipMembership membership, NettyTransport transport, Replacement replacement)
      implements Nodes.Network {

    @Override
    public Optional<NodeName> meet(InetSocketAddress address) {
      var known =
          membership.members().stream()
              .filter(member -> member.isUp() && member.gossipAddress().equals(address))
              .map(member -> member.id().name())
              .findAny();
      if (known.isEmpty()) {
        membership.meet(address);
      }
      return known;
    }

    @Override
    public boolean disconnect(NodeName node) {
      return transport.reset(node);
    }
  }

  /**
   * What others use this node for.
   *
   * @param fleet the workers of the cluster
   * @param keptStates states that could not be merged after a split
   * @param clients programs outside the cluster
   * @param toolbox nodes, rpc, groups, topics and locks
   */
  record Served(Fleet fleet, KeptStates keptStates, ClientAcceptor clients, Toolbox toolbox) {}

  Toolbox toolbox() {
    return served.toolbox();
  }

  Fleet fleet() {
    return served.fleet();
  }

  GossipMembership membership() {
    return network.membership();
  }

  NettyTransport transport() {
    return network.transport();
  }

  Replacement replacement() {
    return network.replacement();
  }
}
