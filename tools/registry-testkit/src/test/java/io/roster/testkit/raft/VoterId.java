package io.roster.testkit.raft;

import io.microraft.RaftEndpoint;

/** A member of the Raft group. A seat gets a new member with each new disk. */
record VoterId(int seat, int disk) implements RaftEndpoint {
  @Override
  public Object getId() {
    return this;
  }
}
