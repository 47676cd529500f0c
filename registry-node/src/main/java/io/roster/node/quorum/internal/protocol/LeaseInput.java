package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;

/** An input of a {@link LeaseMachine}. */
public sealed interface LeaseInput {
  record Start() implements LeaseInput {}

  record LinkUp(NodeId peer) implements LeaseInput {}

  record LinkDown(NodeId peer) implements LeaseInput {}

  record Received(NodeId from, QuorumMessage message) implements LeaseInput {}

  /** A digest of names has arrived that may be from a node without the quorum. */
  record PlainDigest(NodeId from) implements LeaseInput {}

  /** The number of owners now needs so many {@linkplain LeaseTiming#EXTENSION extensions}. */
  record Extend(int extensions) implements LeaseInput {}

  /** Gives up the lease for good, so that the other nodes need not wait for it to expire. */
  record Leave() implements LeaseInput {}
}
