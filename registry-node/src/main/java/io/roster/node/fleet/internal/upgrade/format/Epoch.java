package io.roster.node.fleet.internal.upgrade.format;

import io.roster.core.identity.NodeId;
import java.util.Comparator;
import java.util.HexFormat;

/**
 * Uniquely identifies one opening of a worker's record. Only the greatest epoch can write. It is
 * the old format's counterpart of a shard's term, and unrelated to the epoch of a claim.
 *
 * @param attempt counts the openings that this incarnation of the node has tried
 */
public record Epoch(long number, NodeId node, long attempt) implements Comparable<Epoch> {

  private static final Comparator<Epoch> ORDER =
      Comparator.comparingLong(Epoch::number)
          .thenComparing(Epoch::node)
          .thenComparingLong(Epoch::attempt);

  /** Whether the fence of a name is that of a process which cannot reach its record. */
  public static boolean isLowest(String text) {
    return text.startsWith(HexFormat.of().toHexDigits(0L) + " ");
  }

  @Override
  public int compareTo(Epoch other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return number + "@" + node + "/" + attempt;
  }
}
