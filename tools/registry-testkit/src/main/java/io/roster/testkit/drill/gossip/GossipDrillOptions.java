package io.roster.testkit.drill.gossip;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The parameters of a gossip drill.
 *
 * @param hold the duration of each fault
 * @param calm how long the cluster must be free of suspicions before a fault
 */
public record GossipDrillOptions(
    int nodes, GossipFault fault, Duration hold, int rounds, Duration calm) {

  private static final int NODES_MAX = 64;
  private static final int ROUNDS_MAX = 100;

  /** A fault must last longer than the limit for its detection. */
  private static final Duration HOLD_MIN = Duration.ofSeconds(5);

  public GossipDrillOptions {
    checkArgument(
        nodes >= 3 && nodes <= NODES_MAX, "expected 3 to %s nodes, got: %s", NODES_MAX, nodes);
    checkArgument(
        hold.compareTo(HOLD_MIN) >= 0,
        "expected a fault of %s s or more, got: %s ms",
        HOLD_MIN.toSeconds(),
        hold.toMillis());
    checkArgument(calm.isPositive(), "expected a positive calm period, got: %s", calm);
    checkArgument(
        rounds >= 1 && rounds <= ROUNDS_MAX,
        "expected 1 to %s rounds, got: %s",
        ROUNDS_MAX,
        rounds);
  }

  /** The node that a round targets. Rounds are numbered from 0. */
  int victim(int round) {
    return nodes - round % nodes;
  }

  /** The nodes that the fault isolates: the victim, or a minority that includes it. */
  List<Integer> smallerSide(int round) {
    return switch (fault) {
      case CUT ->
          IntStream.range(0, (nodes - 1) / 2)
              .map(i -> (victim(round) - 1 + i) % nodes + 1)
              .sorted()
              .boxed()
              .toList();
      case KILL, STOP, ONEWAY -> List.of(victim(round));
      case PARTIAL, BUSY -> List.of();
    };
  }

  List<Integer> largerSide(int round) {
    var smaller = smallerSide(round);
    return IntStream.rangeClosed(1, nodes).boxed().filter(node -> !smaller.contains(node)).toList();
  }

  /** The two ends of a partial cut. */
  List<Integer> pair(int round) {
    return List.of(victim(round), victim(round) % nodes + 1);
  }
}
