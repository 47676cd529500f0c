package io.roster.testkit.gossip;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.internal.udp.KnownAddresses;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The peer addresses that simulated nodes keep across restarts. */
public final class SimDisks {

  private final Map<NodeName, List<InetSocketAddress>> addresses = new HashMap<>();

  public List<InetSocketAddress> of(NodeName name) {
    return addresses.getOrDefault(name, List.of());
  }

  /** Merges the node's view into its stored addresses and returns them. */
  public List<InetSocketAddress> save(SimNode node) {
    var known = KnownAddresses.merge(of(node.name()), node.swim().members(), node.name());
    addresses.put(node.name(), known);
    return known;
  }
}
