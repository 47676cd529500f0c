package io.roster.node.health.internal.protocol;

/** The copies of workers' states in Hazelcast, as one node sees them. */
public enum StateCopies {
  /** Hazelcast holds only names. */
  NONE,
  AT_REST,
  MOVING
}
