package io.roster.node.hazelcast.internal;

import com.google.common.primitives.Ints;
import io.roster.core.identity.NodeId;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.cluster.internal.OldNodes;
import java.util.Map;
import java.util.Optional;

/** The keys under which a member tells the others who it is and what it can do. */
public final class MemberAttributes {
  /** The member attribute that holds the node id. */
  public static final String NODE = "roster.node";

  /** The bytes that a member can spare for the states of workers. */
  public static final String SHARDS = "roster.shards";

  private static final String VERSION = "roster.version";

  private MemberAttributes() {}

  /** The attributes of a member of this build. */
  public static Map<String, String> of(NodeId self, long shardBytes) {
    return Map.of(
        NODE,
        self.toString(),
        SHARDS,
        String.valueOf(shardBytes),
        VERSION,
        String.valueOf(ClusterFeature.NEWEST));
  }

  /** Why no cluster may have both this member and one of this build, if that is so. */
  public static Optional<String> refusal(Map<String, String> attributes) {
    Integer version = Ints.tryParse(attributes.getOrDefault(VERSION, ""));
    return version != null && version >= ClusterFeature.OLDEST
        ? Optional.empty()
        : Optional.of(OldNodes.refusal(version == null ? "no version" : "version " + version));
  }
}
