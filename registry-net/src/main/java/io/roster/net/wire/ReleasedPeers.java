package io.roster.net.wire;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;

/**
 * The adapter for released nodes and clients, which lack some fields and messages. They use special
 * values of others instead. Only this class knows these values, and they must not change.
 */
public final class ReleasedPeers {
  /** Gossips unshared writes as a role, because released nodes drop unknown fields. */
  public static final String UNSHARED_WRITES_ROLE = "roster:last-copies";

  /** Likewise gossips that a node with voters knows of workers in the memory store. */
  public static final String MEMORY_STORE_ROLE = "roster:memory";

  /** Replaces a find by a wake of a type that cannot exist, which creates no worker. */
  public static final String FIND_TYPE = "/";

  private ReleasedPeers() {}

  /** A node's row in a database has no column for the hash of its voters, but lists nodes. */
  public static NodeId votersAsNode(int hash) {
    return new NodeId(new NodeName("voters"), 1 + Integer.toUnsignedLong(hash));
  }
}
