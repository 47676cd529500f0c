package io.roster.node.hazelcast.internal.faults;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.node.hazelcast.internal.ViewGuard;
import io.roster.node.hazelcast.internal.Views;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides what a verdict means for one Hazelcast member.
 *
 * @param aside the nodes that are set aside, except those that the judges spare
 * @param members the node ids in this part of Hazelcast, with its master first
 */
record AsideRule(NodeId self, Set<NodeName> aside, List<Member> gossip, List<String> members) {

  /**
   * Whether this node leaves grants and writes to the others. It also does so when it seems to be
   * alone, as in a flap: it could not merge what it accepts, and would have the only copy.
   */
  boolean standsAside() {
    return isKeptOut() || (aside.contains(self.name()) && members.stream().allMatch(this::isAside));
  }

  /** Whether the others can do without this node, and so would not let it join. */
  boolean isKeptOut() {
    return aside.contains(self.name())
        && isMost(this::isHealthy)
        && !hasUnsharedWrites(self.name());
  }

  /**
   * The nodes that this member ignores, and drops if they are members.
   *
   * @param holders for each partition, the members that have all its acknowledged writes. Empty if
   *     Hazelcast holds only names, which their owners restore
   */
  Set<NodeName> ignored(List<Set<String>> holders) {
    if (aside.contains(self.name())
        || !isMost(this::isHealthy)
        || (!holders.isEmpty() && doStatesNeedSickNodes())) {
      return Set.of();
    }
    var ignored = new HashSet<>(aside);
    ignored.removeIf(this::hasUnsharedWrites);
    var dropped = new HashSet<String>();
    for (String node : members) {
      if (ignored.contains(Views.nameOf(node))) {
        dropped.add(node);
        if (!decidesMembers() || holders.stream().anyMatch(it -> isLost(it, dropped))) {
          dropped.remove(node);
          ignored.remove(Views.nameOf(node));
        }
      }
    }
    return ignored;
  }

  private boolean hasUnsharedWrites(NodeName node) {
    return gossip.stream()
        .anyMatch(it -> it.id().name().equals(node) && UnsharedWrites.areAnnouncedBy(it));
  }

  /** A dead node may still be a member. */
  private boolean isLost(Set<String> holders, Set<String> dropped) {
    return !Collections.disjoint(holders, dropped)
        && holders.stream().allMatch(it -> dropped.contains(it) || !isUp(it));
  }

  /**
   * A healthy master decides alone, because the copies that it waits for need all connections. To
   * replace a sick master, each member has to suspect it.
   */
  private boolean decidesMembers() {
    return members.stream()
        .filter(this::isUp)
        .limit(1)
        .allMatch(master -> isAside(master) || master.equals(self.toString()));
  }

  /**
   * Whether the part that takes the writes has its majority only with a sick node. The healthy
   * nodes outside must join it first, or a part with older states could become the larger one.
   */
  private boolean doStatesNeedSickNodes() {
    Predicate<Member> isHere = it -> members.contains(it.id().toString());
    Predicate<Member> isWriting =
        isMost(isHere) ? isHere : isHere.negate().and(it -> !it.metadata().arbiterOutnumbered());
    return isMost(isWriting) && !isMost(isWriting.and(this::isHealthy));
  }

  /** Sick nodes count, as in {@link ViewGuard}, so a wrong verdict cannot make two majorities. */
  private boolean isMost(Predicate<Member> part) {
    return ViewGuard.isMostOf(
        gossip,
        gossip.stream()
            .filter(it -> it.metadata().arbiterReady() && part.test(it))
            .map(it -> it.id().toString())
            .collect(Collectors.toSet()));
  }

  private boolean isHealthy(Member member) {
    return !aside.contains(member.id().name());
  }

  private boolean isAside(String node) {
    return aside.contains(Views.nameOf(node));
  }

  private boolean isUp(String node) {
    return gossip.stream().anyMatch(it -> it.isUp() && it.id().toString().equals(node));
  }
}
