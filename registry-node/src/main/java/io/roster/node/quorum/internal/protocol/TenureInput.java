package io.roster.node.quorum.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.List;

/** An input of a {@link TenureMachine}. */
public sealed interface TenureInput {
  record Start() implements TenureInput {}

  /** The list of the newest log that this node has seen. */
  record Voters(List<NodeName> names) implements TenureInput {}

  /** No earlier run of this node has granted a lease, so it need not be silent. */
  record NewCluster() implements TenureInput {}

  record LinkUp(NodeId peer) implements TenureInput {}

  record LinkDown(NodeId peer) implements TenureInput {}

  record Received(NodeId from, QuorumMessage message) implements TenureInput {}

  /** A digest of names has arrived that may be from a node without the quorum. */
  record PlainDigest(NodeId from) implements TenureInput {}

  /** The number of owners now needs so many {@linkplain TenureTiming#EXTENSION extensions}. */
  record Extend(int extensions) implements TenureInput {}

  /** Gives up the lease for good, so that the other nodes need not wait for it to expire. */
  record Leave() implements TenureInput {}
}
