package io.roster.testkit.quorum;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.membership.internal.swim.Swim;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.health.internal.protocol.HealthInput;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.testkit.gossip.GossipSim;
import io.roster.testkit.sim.Simulation;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * A cluster whose times are realistic, for checks of progress. Faults act on packets, and the real
 * gossip decides who is up. In a {@link QuorumSim}, it is wrong at random.
 */
final class LanSim extends SimCluster {
  private static final NodeMetadata METADATA =
      NodeMetadata.PLAIN
          .withArbiterReady(true)
          .withProtocols(new ProtocolVersions(ClusterFeature.OLDEST, ClusterFeature.NEWEST));

  final List<LanHost> hosts = new ArrayList<>();
  final LanStore store;

  private final Map<InetSocketAddress, LanHost> byAddress = new HashMap<>();

  LanSim(Simulation simulation, int size, int voters, ProtocolLimits limits) {
    super(simulation, size, _ -> voters, limits);
    var members =
        nodes.stream()
            .map(
                it ->
                    new Member(
                        it.id, GossipSim.address(index(it.id)), MemberState.ALIVE, 0, METADATA))
            .toList();
    var view = new Swim.SharedView(members);
    for (Member member : members) {
      var swim = view.machine(member, LanGossip.OPTIONS, simulation.fork());
      hosts.add(new LanHost(this, nodes.get(index(member.id())), swim));
      byAddress.put(member.gossipAddress(), hosts.getLast());
    }
    store = new LanStore(this);
    for (LanHost host : hosts) {
      members.forEach(it -> host.health.host.send(new HealthInput.MemberChanged(it)));
      hosts.stream().filter(peer -> peer != host).forEach(peer -> setMember(host, peer, true));
    }
  }

  LanHost at(InetSocketAddress address) {
    return Objects.requireNonNull(byAddress.get(address));
  }

  LanHost host(NodeName node) {
    return hosts.get(index(node));
  }

  void setMember(LanHost host, LanHost peer, boolean isUp) {
    simulation.note(() -> host + ": " + peer + (isUp ? " is up" : " is dead"));
    host.node.setMember(peer.node.id, isUp);
    if (isUp) {
      host.links.dial(peer);
    } else {
      host.links.disconnect(peer);
    }
    store.review(peer);
  }

  void setLink(LanHost host, LanHost peer, boolean isUp) {
    simulation.note(() -> host + (isUp ? " has a link to " : " has lost its link to ") + peer);
    host.node.setLink(peer.node.id, isUp);
    if (isUp) {
      host.health.host.send(new HealthInput.LinkUp(peer.node.id.name()));
    }
  }

  /** False if a majority wants {@code host} out of the name store. */
  boolean isTrusted(LanHost host) {
    return 2
            * hosts.stream()
                .filter(
                    it ->
                        !it.gossip.isUp(host)
                            || it.health.diagnosis.aside().contains(host.node.id.name()))
                .count()
        <= hosts.size();
  }

  @Override
  boolean isReachable(int node) {
    return !hosts.get(node).isDeaf && !hosts.get(node).isMute;
  }

  @Override
  void send(SimQuorumNode sender, NodeId to, IntSupplier bytes, Consumer<SimQuorumNode> deliver) {
    host(sender.id.name())
        .links
        .send(host(to.name()), bytes, () -> deliver.accept(host(to.name()).node));
  }

  @Override
  void submit(SimQuorumNode node, StoreOperation operation, Consumer<StoreAnswer> done) {
    store.submit(host(node.id.name()), operation, done);
  }
}
