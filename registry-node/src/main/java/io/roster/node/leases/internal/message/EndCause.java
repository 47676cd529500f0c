package io.roster.node.leases.internal.message;

/** Why a lease has ended. Nodes exchange these constants, so they must not change. */
public enum EndCause {
  CLOSED,
  EXPIRED,
  OPERATOR,
  /** It lost a name, or its process was stopped. */
  LOST
}
