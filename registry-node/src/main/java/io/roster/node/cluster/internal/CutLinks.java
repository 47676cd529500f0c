package io.roster.node.cluster.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.machine.Part;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.internal.netty.NettyTransport;
import java.time.Duration;
import java.util.Set;

/**
 * Moves a link to a relay as soon as the network between its two nodes has failed. Confined to the
 * links part.
 *
 * <p>Silence alone takes seconds to prove that, because the peer may be busy or paused. But such a
 * peer would not answer gossip's probes through other nodes while it answers none directly.
 */
final class CutLinks {

  /** One heartbeat is overdue. */
  private static final Duration SILENCE =
      LinkTimes.DEFAULT.heartbeat().multipliedBy(5).dividedBy(4);

  private static final Duration INTERVAL = Duration.ofMillis(250);

  private final Part part;
  private final NettyTransport transport;
  private final GossipMembership membership;
  private Set<NodeId> probed = Set.of();

  CutLinks(Part part, NettyTransport transport, GossipMembership membership) {
    this.part = part;
    this.transport = transport;
    this.membership = membership;
  }

  /** Checks the links now, and then periodically until the part closes. */
  void watch() {
    var _ = part.after(INTERVAL, this::watch);
    var silent = transport.silentPeers(SILENCE);
    for (var peer : silent) {
      membership.ifOnlyIndirect(peer.name(), SILENCE, () -> transport.reroute(peer));
      if (!probed.contains(peer)) {
        membership.check(peer.name()); // in a large cluster, its next regular probe is far off
      }
    }
    probed = silent;
  }
}
