package io.roster.node.hazelcast.internal;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.node.cluster.internal.OldNodes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a node starts its Hazelcast member.
 *
 * <p>A node offers to found the cluster by gossiping its address, and withdraws the offer if its
 * start fails. It offers again only when no other node does. With a fixed delay instead, nodes that
 * cannot start could take turns and block the others forever.
 */
public enum Founding {
  WAIT,
  /** No node offers to found the cluster. */
  OFFER,
  /** No member has joined, and this node is the first candidate by name. */
  FOUND,
  JOIN,
  /** All running members have another version of Hazelcast, so this node waits for their end. */
  OTHER_VERSION;

  public static Founding decide(NodeId self, HazelcastVersion version, List<Member> members) {
    if (oldMembers(members).isPresent()) {
      return WAIT;
    }
    var up = members.stream().filter(Member::isUp).toList();
    var joined =
        up.stream()
            .filter(member -> member.metadata().arbiterReady() && !member.id().equals(self))
            .map(HazelcastVersion::of)
            .toList();
    if (!joined.isEmpty()) {
      return joined.contains(version) ? JOIN : OTHER_VERSION;
    }
    return up.stream()
        .filter(member -> member.metadata().arbiterAddress().isPresent())
        .map(Member::id)
        .min(Comparator.naturalOrder())
        .map(first -> first.equals(self) ? FOUND : WAIT)
        .orElse(OFFER);
  }

  /** Present while a node runs a member with which this release must not share a cluster. */
  public static Optional<String> oldMembers(List<Member> members) {
    return OldNodes.refusal(
        members.stream().filter(member -> member.isUp() && member.metadata().arbiterReady()));
  }

  /**
   * Whether a node is about to start a member that could be one of those that have {@code joined}.
   */
  public static boolean expectsMore(
      HazelcastVersion version, List<Member> members, List<String> joined) {
    return members.stream()
        .filter(member -> member.isUp() && !member.metadata().leaving())
        .filter(member -> member.metadata().arbiterAddress().isPresent())
        .filter(member -> !member.metadata().arbiterReady())
        .filter(member -> HazelcastVersion.of(member).equals(version))
        .anyMatch(member -> !joined.contains(member.id().toString()));
  }
}
