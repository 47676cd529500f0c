package io.roster.node.internal.arbiter;

import static io.roster.net.wire.ReleasedPeers.MEMORY_STORE_ROLE;

import io.roster.net.membership.Member;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import java.util.List;

/**
 * Whether a node runs a Hazelcast member.
 *
 * <p>Only a need spreads from node to node, and a running member does not. So a cluster that has
 * stopped needing Hazelcast loses it in its next rolling restart.
 */
enum MemberDemand {
  NONE,

  /** An older node takes a node without a member for one that is still starting. */
  FOR_OLD_NODES,

  /** Hazelcast decides this node's names, or may hold states of workers. */
  NEEDED;

  /** {@code keepsWorkers} is whether this node itself knows of workers in memory. */
  static MemberDemand of(
      HandoverStage stage, boolean hasDatabase, boolean keepsWorkers, List<Member> members) {
    if (stage == HandoverStage.DEFAULT_MODE || keepsWorkers) {
      return NEEDED;
    }
    var up = members.stream().filter(Member::isUp).toList();
    if (up.stream().anyMatch(MemberDemand::isOld)) {
      return hasDatabase ? FOR_OLD_NODES : NEEDED; // it does not say whether it has workers
    }
    return !hasDatabase && up.stream().anyMatch(MemberDemand::keepsWorkers) ? NEEDED : NONE;
  }

  private static boolean isOld(Member member) {
    return !ClusterFeature.OPTIONAL_HAZELCAST.isIn(member.metadata().protocols().newest());
  }

  private static boolean keepsWorkers(Member member) {
    return member.metadata().roles().contains(MEMORY_STORE_ROLE);
  }
}
