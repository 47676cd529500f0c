package io.roster.node.fleet.internal.record;

import io.roster.core.identity.NodeId;
import java.util.Comparator;
import java.util.HexFormat;

/**
 * Identifies one opening of a worker's record. Epochs of one record are totally ordered, and only
 * the greatest may write. An epoch is never used for two openings.
 *
 * @param number greater than the number of every earlier epoch of the record
 * @param node the node that opened the record
 * @param attempt counts the openings that this start of the node has tried
 */
public record Epoch(long number, NodeId node, long attempt) implements Comparable<Epoch> {

  private static final Comparator<Epoch> ORDER =
      Comparator.comparingLong(Epoch::number)
          .thenComparing(Epoch::node)
          .thenComparingLong(Epoch::attempt);

  /**
   * An epoch below all others: for a process that keeps the name of a worker without its record.
   */
  public static Epoch lowest(NodeId node) {
    return new Epoch(0, node, 0);
  }

  /** Whether {@code text} is that of a {@link #lowest} epoch. */
  public static boolean isLowest(String text) {
    return text.startsWith(HexFormat.of().toHexDigits(0L) + " ");
  }

  @Override
  public int compareTo(Epoch other) {
    return ORDER.compare(this, other);
  }

  /** A text for the epoch; the texts of two epochs are ordered as the epochs are. */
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
