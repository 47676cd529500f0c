package io.roster.testkit.drill.quorum;

import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.partition.PartitionOptions;
import java.util.List;

/**
 * The parameters of a partition drill with a quorum.
 *
 * @param voters how many nodes vote, from the first one on
 */
public record QuorumDrillOptions(PartitionOptions partition, int voters) {

  /** A node checks each of its owners a hundred times a second. */
  private static final int NAMES_MAX = 2_000;

  public QuorumDrillOptions {
    int nodes = partition.split().nodes();
    if (voters < 1 || voters > nodes) {
      throw new IllegalArgumentException(
          "expected 1 to %d voters among %d nodes, got: %d".formatted(nodes, nodes, voters));
    }
    if (partition.names() > NAMES_MAX) {
      throw new IllegalArgumentException(
          "expected 1 to %d names with a quorum, got: %d".formatted(NAMES_MAX, partition.names()));
    }
  }

  Split split() {
    return partition.split();
  }

  List<Integer> nodes() {
    return split().sides().stream().flatMap(List::stream).toList();
  }

  /** The nodes of the side with more than half of the voters. Empty if there is no such side. */
  List<Integer> majority() {
    return split().sides().stream()
        .filter(side -> 2 * side.stream().filter(node -> node <= voters).count() > voters)
        .findFirst()
        .orElse(List.of());
  }

  /** The nodes of all other sides. */
  List<Integer> minority() {
    var majority = majority();
    return nodes().stream().filter(node -> !majority.contains(node)).toList();
  }
}
