package io.roster.core.identity;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a process in the cluster. Never reused.
 *
 * @see <a href="https://www.erlang.org/doc/system/data_types.html#pid">Erlang's pid</a>
 */
public record Pid(NodeId node, long serial) implements Destination, Comparable<Pid> {

  private static final Comparator<Pid> ORDER =
      Comparator.comparing(Pid::node).thenComparingLong(Pid::serial);

  /** The sender of messages from threads that are not processes. */
  public static Pid outside(NodeId node) {
    return new Pid(node, 0);
  }

  @Override
  public NodeName nodeName() {
    return node.name();
  }

  @Override
  public int compareTo(Pid other) {
    return ORDER.compare(this, other);
  }

  /**
   * Omits the node name for speed: most tables hold pids of one node. The hashes are consecutive,
   * so a miss in a large {@code Set.copyOf} can scan the whole set. Use a {@code HashSet} there.
   */
  @Override
  public int hashCode() {
    return 31 * Long.hashCode(node.incarnation()) + Long.hashCode(serial);
  }

  /** See {@link NodeName#equals}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Pid that && serial == that.serial && node.equals(that.node);
  }

  @Override
  public String toString() {
    return "<" + node + "." + serial + ">";
  }
}
