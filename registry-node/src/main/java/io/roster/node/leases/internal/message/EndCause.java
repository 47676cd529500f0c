package io.roster.node.leases.internal.message;

import io.roster.node.names.internal.history.OwnerEnd;

/** Why a lease has ended. Nodes exchange these constants, so they must not change. */
public enum EndCause {
  CLOSED,
  EXPIRED,
  OPERATOR,
  /** It lost a name, or its process was stopped. */
  LOST;

  /** What it means for the names of the lease. */
  public OwnerEnd ofNames() {
    return switch (this) {
      case CLOSED -> OwnerEnd.LEASE_CLOSED;
      case EXPIRED -> OwnerEnd.EXPIRED;
      case OPERATOR, LOST -> OwnerEnd.LEASE_ENDED;
    };
  }
}
