package io.roster.net.internal.entry;

import io.roster.core.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides how many clients a node gives away, and to which peers.
 *
 * <p>A node gives away only what it has above the mean, and divides that by what each peer lacks of
 * the mean. So the crowded nodes together fill no peer beyond the mean, although none knows the
 * plans of the others.
 */
final class RebalancePlan {
  /** A smaller excess is not worth a move, and could move back and forth. */
  static final int EXCESS_MIN = 2;

  /** Each move costs a handshake, and a snapshot for each watch. */
  static final int MOVES_MAX = 256;

  /** Between these shares of the mean, nodes count as balanced. */
  private static final double CROWDED = 1.2;

  private static final double DESERTED = 0.5;

  private RebalancePlan() {}

  /**
   * Returns a target for each client that should move.
   *
   * @param peers the clients of each peer that is ready
   * @param random from 0 to 1. It rounds the shares, so that nodes do not all favour one peer
   */
  static List<NodeId> targets(int own, Map<NodeId, Integer> peers, double random) {
    var counts = peers.values().stream().mapToInt(count -> count).summaryStatistics();
    double mean = (double) (own + counts.getSum()) / (1 + peers.size());
    int moves = (int) Math.min(own - mean, MOVES_MAX);
    if (moves < EXCESS_MIN || (own <= CROWDED * mean && counts.getMin() >= DESERTED * mean)) {
      return List.of();
    }
    double room = peers.values().stream().mapToDouble(count -> Math.max(0, mean - count)).sum();
    var targets = new ArrayList<NodeId>();
    double share = 0;
    for (var peer : peers.entrySet()) {
      share += moves * Math.max(0, mean - peer.getValue()) / room;
      while (targets.size() < moves && targets.size() + random < share) {
        targets.add(peer.getKey());
      }
    }
    return targets;
  }
}
