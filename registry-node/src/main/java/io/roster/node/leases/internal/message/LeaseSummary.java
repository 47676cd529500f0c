package io.roster.node.leases.internal.message;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.names.internal.history.ClaimHolder;
import java.util.List;

/**
 * A lease's record without its names.
 *
 * @param processes those of its recent terms, any of which a lookup may show as a name's owner
 */
public record LeaseSummary(
    LeaseKey key, LeaseOrigin origin, long ttlNanos, NodeId host, List<Pid> processes) {

  /** The label of its holder, or else its key. */
  public String label() {
    return origin.holder().isEmpty() ? key.shown() : origin.holder();
  }

  public ClaimHolder holder() {
    return new ClaimHolder(origin.holder(), origin.node(), origin.ipAddress(), key.shown());
  }

  /** Follows the records of a node. It runs on the thread of the leases, and must not block. */
  public interface Observer {
    /** The lease is new, or its summary may have changed. */
    default void changed(LeaseSummary lease) {}

    /** May be repeated, and may name an unknown lease. */
    default void ended(LeaseMessage.End end) {}
  }
}
