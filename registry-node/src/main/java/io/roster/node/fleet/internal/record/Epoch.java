package io.roster.node.fleet.internal.record;

import io.roster.core.identity.NodeId;
import java.util.Comparator;
import java.util.HexFormat;

/**
 * Uniquely identifies one opening of a worker's record. Only the greatest epoch can write.
 *
 * @param attempt counts the openings that this incarnation of the node has tried
 */
public record Epoch(long number, NodeId node, long attempt) implements Comparable<Epoch> {

  private static final Comparator<Epoch> ORDER =
      Comparator.comparingLong(Epoch::number)
          .thenComparing(Epoch::node)
          .thenComparingLong(Epoch::attempt);

  /** The epoch of a process that owns a worker's name but cannot reach its record. */
  public static Epoch lowest(NodeId node) {
    return new Epoch(0, node, 0);
  }

  public static boolean isLowest(String text) {
    return text.startsWith(HexFormat.of().toHexDigits(0L) + " ");
  }

  @Override
  public int compareTo(Epoch other) {
    return ORDER.compare(this, other);
  }

  /** The texts sort in the same order as the epochs. */
  public String toText() {
    var hex = HexFormat.of();
    return String.join(
        " ",
        hex.toHexDigits(number),
        node.name().value(),
        hex.toHexDigits(node.incarnation()),
        hex.toHexDigits(attempt));
  }

  @Override
  public String toString() {
    return number + "@" + node + "/" + attempt;
  }
}
