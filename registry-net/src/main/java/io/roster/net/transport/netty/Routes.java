package io.roster.net.transport.netty;

import io.roster.core.identity.NodeName;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Which nodes can be dialled directly, and which of them leads to any other. Thread-safe. */
final class Routes {

  /** How many relays are tried after each direct dial that fails. */
  private static final int CANDIDATES_MAX = 3;

  private final Map<NodeName, Link> up;
  private final Map<NodeName, InetSocketAddress> addresses = new ConcurrentHashMap<>();

  /** A node with a direct link. */
  record Hop(NodeName node, InetSocketAddress address) {}

  /** Routes over the links in {@code up}, which is a live view. */
  Routes(Map<NodeName, Link> up) {
    this.up = up;
  }

  void learn(NodeName peer, InetSocketAddress address) {
    addresses.put(peer, address);
  }

  void forget(NodeName peer) {
    addresses.remove(peer);
  }

  /** Some nodes that could be relays, at random. */
  List<NodeName> candidates() {
    var candidates = new ArrayList<NodeName>();
    up.forEach(
        (peer, link) -> {
          if (link.relay().isEmpty() && link.protocol() >= Handshake.PROTOCOL_RELAYS) {
            candidates.add(peer);
          }
        });
    Collections.shuffle(candidates);
    return candidates.subList(0, Math.min(CANDIDATES_MAX, candidates.size()));
  }

  /** The first node on the way to {@code target}; empty if there is no link to it. */
  Optional<Hop> nextHop(NodeName target) {
    Link link = up.get(target);
    for (int relays = 0; link != null && relays <= Dialer.RELAYS_MAX; relays++) {
      Optional<NodeName> relay = link.relay();
      if (relay.isEmpty()) {
        NodeName node = link.peer().name();
        return Optional.ofNullable(addresses.get(node)).map(address -> new Hop(node, address));
      }
      link = up.get(relay.get());
    }
    return Optional.empty();
  }

  /** The relay of each peer that has one. */
  Map<NodeName, NodeName> relays() {
    var relays = new TreeMap<NodeName, NodeName>();
    up.forEach((peer, link) -> link.relay().ifPresent(relay -> relays.put(peer, relay)));
    return relays;
  }
}
