package io.roster.node.health.internal.protocol;

/** A connection whose round trips are measured. The ordinals are on the wire. */
public enum ProbePath {
  /** The control lane, which carries names, leases and the quorum. */
  CONTROL,
  /** A data lane. Used only to learn why the control lane is stuck. */
  DATA,
  HAZELCAST
}
