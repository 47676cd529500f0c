package io.roster.demo;

import io.roster.core.server.CallException;
import io.roster.demo.chat.Moderator;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Lease;
import io.roster.net.client.RosterClient;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * The demo's users of the registry: a leader with a lock, and two clients that call the moderator.
 * A method throws {@link IllegalStateException} while the nodes cannot reply, and may be repeated.
 */
final class RegistryChecks {

  private static final String LOCK = "leader";

  /** No lease expires because the machine is slow. */
  private static final Duration TIME_TO_LIVE = Duration.ofHours(1);

  private final Map<String, RosterClient> clientsByNode;
  private final Lease leader;
  private final OptionalLong token;

  RegistryChecks(ClusterRegistry ofLeader, Map<String, RosterClient> clientsByNode) {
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

  void releaseLock() {
    leader.close();
  }

  private static boolean isRefused(ClusterRegistry client) {
    try (Lease rival = client.lease(TIME_TO_LIVE)) {
      return rival.lock(LOCK, Duration.ZERO).isEmpty();
    }
  }

  /** Calls the moderator through the client of a node, and returns where it runs. */
  String moderatorVia(String node) {
    var moderator = Objects.requireNonNull(clientsByNode.get(node)).ref(Moderator.NAME);
    try {
      return moderator.call(Moderator.Where::new);
    } catch (CallException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }
}
