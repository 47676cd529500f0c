package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.Set;

/** A message between two nodes that have the quorum enabled. Any of them may be lost. */
public sealed interface QuorumMessage {
  /** The sender's wish, and the first message on a link. It is repeated, in case it was lost. */
  record Hello(Set<NodeName> voters) implements QuorumMessage {}

  /**
   * Asks a voter for a lease.
   *
   * @param round the time of sending, on the sender's clock
   * @param extensions see {@link TenureTiming#EXTENSION}
   * @param voters the list by which the sender counts
   */
  record Renew(long round, int extensions, Set<NodeName> voters) implements QuorumMessage {}

  /**
   * Grants a lease, and lists all nodes whose leases the voter counts as running.
   *
   * @param hasForgotten the sender is on the majority list, but has restarted without its memory
   */
  record Grant(long round, Set<NodeId> holders, boolean hasForgotten) implements QuorumMessage {
    public Grant(long round, Set<NodeId> holders) {
      this(round, holders, false);
    }
  }

  /** The sender's owners have ended, and it never holds a lease again. */
  record Leave() implements QuorumMessage {}
}
