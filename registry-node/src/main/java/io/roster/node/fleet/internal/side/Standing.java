package io.roster.node.fleet.internal.side;

/** Whether a node may run workers. */
public enum Standing {
  /** Not yet, or not again yet. */
  JOINING,
  WORKING,
  /** Another side of a split works, or this one has no quorum. This node refuses envelopes. */
  OUTSIDE
}
