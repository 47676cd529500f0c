package io.roster.node.hazelcast.internal;

import com.google.common.primitives.Ints;
import io.roster.core.identity.NodeId;
import io.roster.net.wire.ClusterFeature;
import java.util.Map;

/** The keys under which a member tells the others who it is and what it can do. */
public final class MemberAttributes {
  /** The member attribute that holds the node id. */
  public static final String NODE = "roster.node";

  /** The bytes that a member can spare for the states of workers. Members of release 1 lack it. */
  public static final String SHARDS = "roster.shards";

  private static final String VERSION = "roster.version";
  private static final String FLOOR = "roster.floor";

  private MemberAttributes() {}

  /** The attributes of a member of this build. */
  public static Map<String, String> of(NodeId self, long shardBytes) {
    return Map.of(
        NODE,
        self.toString(),
        SHARDS,
        String.valueOf(shardBytes),
        VERSION,
        String.valueOf(ClusterFeature.NEWEST),
        // Members of releases 1 to 6 do not read the version, and look for these instead.
        FLOOR,
        "true",
        "roster.replicates",
        "true",
        "roster.name-writes",
        "true",
        "roster.ranges",
        "true");
  }

  /** A member of releases 1 to 6 states no version, and gets the lowest that its keys prove. */
  static int versionOf(Map<String, String> attributes) {
    Integer stated = Ints.tryParse(attributes.getOrDefault(VERSION, ""));
    if (stated != null) {
      return stated;
    } else if (attributes.containsKey(FLOOR)) {
      return ClusterFeature.TOMBSTONE_FLOOR.since();
    }
    return attributes.containsKey(SHARDS)
        ? ClusterFeature.SHARDED_MEMORY_STORE.since()
        : ClusterFeature.OLDEST;
  }
}
