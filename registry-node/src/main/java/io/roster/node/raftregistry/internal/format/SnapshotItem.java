package io.roster.node.raftregistry.internal.format;

import io.roster.node.leases.internal.message.LeaseKey;

/** One item of a snapshot. Only voters need others than {@link Fact}. */
public sealed interface SnapshotItem {

  /** The facts rebuild the registry from nothing. */
  record Fact(RegistryChange change) implements SnapshotItem {}

  record Counters(
      long nowNanos,
      long lastToken,
      long grantsFromNanos,
      long keptToken,
      boolean awaitsHolders,
      long askedTtlNanos,
      long coveredTtlNanos)
      implements SnapshotItem {}

  /** {@code lost} is the name whose loss ends the lease at its next renewal, or empty. */
  record LeaseClock(LeaseKey key, long deadlineNanos, long generation, String lost)
      implements SnapshotItem {}

  /** A recent release, by a hash of its lease and name. They come in the order of their numbers. */
  record PastRelease(long hash, long number) implements SnapshotItem {}
}
