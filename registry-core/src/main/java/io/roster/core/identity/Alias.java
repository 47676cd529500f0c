package io.roster.core.identity;

import org.jspecify.annotations.Nullable;

/**
 * A revocable reply address. Messages to a revoked alias are dropped.
 *
 * @see <a href="https://www.erlang.org/doc/system/ref_man_processes.html#process-aliases">process
 *     aliases</a>
 */
public record Alias(NodeId node, long id) implements Destination {

  @Override
  public NodeName nodeName() {
    return node.name();
  }

  /** See {@link NodeName#equals}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Alias that && id == that.id && node.equals(that.node);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(node.incarnation()) + Long.hashCode(id);
  }

  @Override
  public String toString() {
    return "alias:" + node + "." + id;
  }
}
