package io.roster.demo;

import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The demo's users of the registry: a leader with a lock, and two clients that want one name. A
 * method throws {@link IllegalStateException} while the nodes cannot reply, and may be repeated.
 */
final class RegistryChecks {

  static final String NAME = "moderator";
  private static final String LOCK = "leader";

  /** No lease expires because the machine is slow. */
  private static final Duration TIME_TO_LIVE = Duration.ofHours(1);

  private final Map<String, ClusterRegistry> clientsByNode;
  private final Map<String, Lease> claimants = new HashMap<>();
  private final Lease leader;
  private final OptionalLong token;

  RegistryChecks(ClusterRegistry ofLeader, Map<String, ClusterRegistry> clientsByNode) {
    this.clientsByNode = clientsByNode;
    leader = ofLeader.lease(TIME_TO_LIVE, LOCK);
    token = leader.lock(LOCK, Demo.RECOVERY_TIMEOUT);
  }

  /** Whether rivals are refused, and the leader still has its first token. */
  boolean leaderHasLock() {
    return clientsByNode.values().stream().allMatch(RegistryChecks::isRefused)
        && token.isPresent()
        && leader.lock(LOCK, Demo.RECOVERY_TIMEOUT).equals(token);
  }

  private static boolean isRefused(ClusterRegistry client) {
    try (Lease rival = client.lease(TIME_TO_LIVE)) {
      return rival.lock(LOCK, Duration.ZERO).isEmpty();
    }
  }

  /** Returns whether every client got the name. */
  boolean registerOnEachNode() {
    claimants.values().removeIf(lease -> !lease.isAlive());
    clientsByNode.forEach(
        (node, client) -> claimants.computeIfAbsent(node, _ -> client.lease(TIME_TO_LIVE, NAME)));
    return claimants.entrySet().stream()
        .allMatch(it -> it.getValue().register(NAME, Map.of("node", it.getKey())));
  }

  /** Whether only one claimant still has its lease, and every client sees it as the owner. */
  boolean nameHasOneOwner() {
    claimants.values().removeIf(lease -> !lease.isAlive());
    return claimants.size() == 1
        && clientsByNode.values().stream()
            .map(client -> client.names(NAME).stream().map(NameEntry::metadata).toList())
            .allMatch(List.of(Map.of("node", nodeOfOwner()))::equals);
  }

  String nodeOfOwner() {
    return claimants.keySet().iterator().next();
  }
}
