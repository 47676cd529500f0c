package io.roster.node.admin.internal.health;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import java.util.Collection;
import java.util.List;

/** Finds nodes that Hazelcast lists but gossip does not know: stale or still joining. */
final class UnknownMembers {

  private UnknownMembers() {}

  static List<NodeId> of(Collection<Member> known, Collection<String> inArbiter) {
    return inArbiter.stream()
        .filter(id -> known.stream().noneMatch(member -> member.id().toString().equals(id)))
        .map(UnknownMembers::parse)
        .sorted()
        .toList();
  }

  private static NodeId parse(String id) {
    int border = id.lastIndexOf('#');
    return new NodeId(
        new NodeName(id.substring(0, border)), Long.parseLong(id.substring(border + 1)));
  }
}
