package io.roster.core.identity;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a monitor in the cluster. Its {@code Down} is sent to {@code node}.
 *
 * @see <a href="https://www.erlang.org/doc/system/data_types.html#reference">Erlang's reference</a>
 */
public record Ref(NodeId node, long id) {

  /** Omits the node name for speed: most tables hold refs of one node. */
  @Override
  public int hashCode() {
    return 31 * Long.hashCode(node.incarnation()) + Long.hashCode(id);
  }

  /** See {@link NodeName#equals}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Ref that && id == that.id && node.equals(that.node);
  }

  @Override
  public String toString() {
    return "ref:" + node + "." + id;
  }
}
