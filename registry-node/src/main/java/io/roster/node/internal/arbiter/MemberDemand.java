package io.roster.node.internal.arbiter;

import static io.roster.net.membership.NodeMetadata.MEMORY_STORE_ROLE;

import io.roster.net.membership.Member;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import java.util.List;

/**
 * Whether a node runs a Hazelcast member.
 *
 * <p>Only a need spreads from node to node, and a running member does not. So a cluster that has
 * stopped needing Hazelcast loses it in its next rolling restart.
 */
final class MemberDemand {

  private MemberDemand() {}

  /**
   * Whether Hazelcast decides this node's names, or may hold states of workers.
   *
   * @param keepsWorkers whether this node itself knows of workers in memory
   */
  static boolean exists(
      HandoverStage stage, boolean hasDatabase, boolean keepsWorkers, List<Member> members) {
    return stage == HandoverStage.DEFAULT_MODE
        || keepsWorkers
        || (!hasDatabase
            && members.stream().filter(Member::isUp).anyMatch(MemberDemand::keepsWorkers));
  }

  private static boolean keepsWorkers(Member member) {
    return member.metadata().roles().contains(MEMORY_STORE_ROLE);
  }
}
