package io.roster.node.fleet.internal.store;

import io.roster.core.identity.NodeId;
import java.util.Optional;

/**
 * Which node may write a shard, if any, and in which term. The stores and the frames call its
 * stored form the shard's <em>header</em>.
 *
 * @param type the alias of its workers' type
 * @param generation tells a declared worker from earlier ones of its name; otherwise zero
 * @param term grows with each opening. Only two sides of a split can use the same one. The tables
 *     and the frames call it {@code epoch}
 * @param owner the node that has opened it; empty before that, and after a release
 */
public record Ownership(
    ShardId shard, String type, long generation, long term, Optional<NodeId> owner) {

  /** A shard of ids that has never been opened. The store has no record of it. */
  public static Ownership unopened(ShardId shard) {
    return new Ownership(shard, shard.name(), 0, 0, Optional.empty());
  }

  public Ownership openedBy(NodeId node, long nextTerm) {
    return new Ownership(shard, type, generation, nextTerm, Optional.of(node));
  }

  public Ownership released() {
    return new Ownership(shard, type, generation, term, Optional.empty());
  }

  public boolean isOwnedBy(NodeId node) {
    return owner.isPresent() && owner.get().equals(node);
  }
}
