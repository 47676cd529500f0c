package io.roster.net.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.proto.names.NamesFrame;
import io.roster.proto.names.UnregisterAnswer;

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

  private static final NamesFrame SCOPE = NamesFrame.newBuilder().setScope("default").build();
  private static final ByteString QUORUM_PREFIX =
      NamesFrame.newBuilder()
          .setUnregisterAnswer(UnregisterAnswer.getDefaultInstance())
          .build()
          .toByteString()
          .concat(SCOPE.toByteString());

  private ReleasedPeers() {}

  /** A released node with voters appends its quorum's messages to a reply about names. */
  public static boolean isQuorumFrame(ByteString bytes) {
    return bytes.startsWith(QUORUM_PREFIX);
  }

  /** A released node awaits a digest from each member. This one matches no name table. */
  public static ByteString budgetAsDigest(long limitBytes) {
    var frame = SCOPE.toBuilder();
    frame.getDigestBuilder().setHash(-1).setLimitBytes(limitBytes);
    return frame.build().toByteString();
  }

  /** A node's row in a database has no column for the hash of its voters, but lists nodes. */
  public static NodeId votersAsNode(int hash) {
    return new NodeId(new NodeName("voters"), 1 + Integer.toUnsignedLong(hash));
  }
}
