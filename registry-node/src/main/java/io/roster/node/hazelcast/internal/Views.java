package io.roster.node.hazelcast.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Compares the node ids that gossip and Hazelcast know.
 *
 * @param expected live nodes whose member has joined
 * @param missing expected nodes that Hazelcast lacks
 * @param gone Hazelcast members whose node is dead or has restarted
 * @param strangers Hazelcast members that gossip does not know
 */
public record Views(
    NavigableSet<String> expected,
    NavigableSet<String> missing,
    NavigableSet<String> gone,
    NavigableSet<String> strangers,
    boolean agree,
    Turn turn) {

  /** Whether this node restarts its member after one timeout, after two, or never. */
  enum Turn {
    NEVER,
    FIRST,
    SECOND
  }

  /** {@code hazelcast} lists the oldest member first. */
  public static Views compare(NodeId self, List<Member> members, List<String> hazelcast) {
    var expected = new TreeSet<String>();
    Map<String, Member> known = new HashMap<>();
    var names = new HashSet<NodeName>();
    for (var member : members) {
      known.put(member.id().toString(), member);
      names.add(member.id().name());
      if (member.isUp() && (member.metadata().arbiterReady() || member.id().equals(self))) {
        expected.add(member.id().toString());
      }
    }
    var missing = new TreeSet<>(expected);
    hazelcast.forEach(missing::remove);
    var gone = new TreeSet<String>();
    var strangers = new TreeSet<String>();
    for (var node : hazelcast) {
      var member = known.get(node);
      if (member != null) {
        if (!member.isUp()) {
          gone.add(node);
        }
      } else if (names.contains(nameOf(node))) {
        gone.add(node);
      } else {
        strangers.add(node);
      }
    }
    var staying = new TreeSet<>(hazelcast);
    members.stream()
        .filter(member -> member.isUp() && member.metadata().leaving())
        .map(member -> member.id().toString())
        .filter(node -> !expected.contains(node)) // it hands its copies over
        .forEach(staying::remove);
    boolean agree = expected.equals(staying);
    boolean hasExtras = !gone.isEmpty() || !strangers.isEmpty();
    return new Views(
        expected,
        missing,
        gone,
        strangers,
        agree,
        turn(self, expected, missing, hazelcast, hasExtras));
  }

  /** Whether gossip suspects one of Hazelcast's members. */
  public static boolean hasSuspect(List<Member> members, List<String> hazelcast) {
    return members.stream()
        .anyMatch(
            it -> it.state() == MemberState.SUSPECT && hazelcast.contains(it.id().toString()));
  }

  public static NodeName nameOf(String node) {
    return new NodeName(node.substring(0, node.lastIndexOf('#')));
  }

  /**
   * If members are missing, a majority stays, as does a half with the first node. Other parts
   * restart. The part with the first node restarts later, so that one part is always left to join.
   * If Hazelcast has extra members, the oldest live member restarts first, because the others copy
   * its list.
   */
  private static Turn turn(
      NodeId self,
      NavigableSet<String> expected,
      NavigableSet<String> missing,
      List<String> hazelcast,
      boolean hasExtras) {
    if (!missing.isEmpty()) {
      int here = expected.size() - missing.size();
      boolean first = !missing.contains(expected.first());
      if (here > missing.size() || (here == missing.size() && first)) {
        return Turn.NEVER;
      }
      return first ? Turn.SECOND : Turn.FIRST;
    }
    if (!hasExtras) {
      return Turn.NEVER;
    }
    var oldest = hazelcast.stream().filter(expected::contains).findFirst();
    return oldest.isPresent() && oldest.get().equals(self.toString()) ? Turn.FIRST : Turn.SECOND;
  }
}
