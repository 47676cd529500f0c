package io.roster.node.leases.internal.message;

import io.roster.core.identity.Pid;

/**
 * A lease's record without its names, when a node leaves the default mode. The voters' log stores
 * it.
 *
 * @param pid the process of its last host
 * @param lost the name whose loss ends it at its next renewal, or empty
 * @param isChangedHere whether this node hosts it, and has changed it since it last lost a link
 */
public record FrozenLease(
    LeaseKey key,
    long ttlNanos,
    LeaseOrigin origin,
    Pid pid,
    long generation,
    String lost,
    boolean isChangedHere) {}
