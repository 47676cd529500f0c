package io.roster.node.log.internal.message;

import io.microraft.RaftEndpoint;
import io.roster.core.identity.NodeName;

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
}
