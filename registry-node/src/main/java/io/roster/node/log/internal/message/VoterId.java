package io.roster.node.log.internal.message;

import io.microraft.RaftEndpoint;
import io.roster.core.identity.NodeName;
import org.jspecify.annotations.Nullable;

/**
 * A member of Raft. A voter that has lost anything draws a new storage id, and so is a new member.
 */
public record VoterId(NodeName name, long storage) implements RaftEndpoint {

  /** Holds the seat of a voter that was absent at the founding. */
  public static VoterId placeholder(NodeName name) {
    return new VoterId(name, 0);
  }

  @Override
  public Object getId() {
    return this;
  }

  // Each message compares many ids, and the generated methods are slow until they are optimized.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VoterId that && storage == that.storage && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return 31 * name.hashCode() + Long.hashCode(storage);
  }
}
