package io.roster.node.fleet.internal.store;

import io.roster.core.identity.NodeId;
import java.util.Optional;

/**
 * What the store records about a shard.
 *
 * @param type the alias of its workers' type
 * @param generation tells a declared worker from earlier ones of its name; otherwise zero
 * @param term grows with each opening, and is never used twice. The tables and the frames call it
 *     {@code epoch}
 * @param owner the node that has opened it; empty before that, and after a release
 */
public record Header(
    ShardId shard, String type, long generation, long term, Optional<NodeId> owner) {

  /** A shard of ids that has never been opened. The store has no record of it. */
  public static Header unopened(ShardId shard) {
    return new Header(shard, shard.name(), 0, 0, Optional.empty());
  }

  public Header openedBy(NodeId node, long nextTerm) {
    return new Header(shard, type, generation, nextTerm, Optional.of(node));
  }

  public Header released() {
    return new Header(shard, type, generation, term, Optional.empty());
  }

  public boolean isOwnedBy(NodeId node) {
    return owner.isPresent() && owner.get().equals(node);
  }
}
