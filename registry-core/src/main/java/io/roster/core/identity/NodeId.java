package io.roster.core.identity;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** One run of a node. A restart keeps the name and increases the incarnation. */
public record NodeId(NodeName name, long incarnation) implements Comparable<NodeId> {

  /** Larger than any start time in nanoseconds, and safe to increment. */
  public static final long INCARNATION_MAX = 1L << 62;

  private static final Comparator<NodeId> ORDER =
      Comparator.comparing(NodeId::name).thenComparingLong(NodeId::incarnation);

  public NodeId {
    if (incarnation <= 0 || incarnation > INCARNATION_MAX) {
      throw new IllegalArgumentException(
          "expected an incarnation from 1 to " + INCARNATION_MAX + ", got: " + incarnation);
    }
  }

  @Override
  public int compareTo(NodeId other) {
    return ORDER.compare(this, other);
  }

  /** See {@link NodeName#equals}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeId that
        && incarnation == that.incarnation
        && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return 31 * name.hashCode() + Long.hashCode(incarnation);
  }

  @Override
  public String toString() {
    return name + "#" + incarnation;
  }
}
