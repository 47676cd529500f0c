package io.roster.node.quorum.internal.protocol;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.SortedSet;

/**
 * What a node knows about the leases.
 *
 * @param voters the list that counts. Empty until the node has begun to poll
 * @param reachableVoters the voters that have recently renewed this node's lease
 * @param otherHolders the other nodes that may hold a lease, or may still be stopping what ran
 *     under one. Of any two nodes that hold the quorum, at least one lists the other
 * @param disagreeing the linked nodes that wish for other voters, or none
 */
public record TenureStatus(
    boolean isHeld,
    SortedSet<NodeName> voters,
    SortedSet<NodeName> reachableVoters,
    SortedSet<NodeId> otherHolders,
    SortedSet<NodeName> disagreeing) {

  /** The status of a node that has heard from nobody. */
  public static TenureStatus alone(boolean isHeld) {
    return new TenureStatus(
        isHeld,
        ImmutableSortedSet.of(),
        ImmutableSortedSet.of(),
        ImmutableSortedSet.of(),
        ImmutableSortedSet.of());
  }
}
