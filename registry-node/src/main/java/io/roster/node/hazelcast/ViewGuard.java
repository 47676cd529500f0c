package io.roster.node.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * A member that others expelled while its process stood still goes on as a cluster of its own. No backup
 * is required there, so writes would succeed although the workers run elsewhere by now. But gossip still
 * sees the others, or sees them again. So a part that does not contain most of the nodes that gossip sees
 * answers nothing.
 */

/** Rejects the answers of a Hazelcast member that may have been expelled. Thread-safe. */
final class ViewGuard implements Supplier<@Nullable String> {

  private final Membership membership;
  private final Supplier<@Nullable HazelcastInstance> instance;

  private final BiPredicate<List<Member>, Collection<String>> isEnough;
  private volatile @Nullable Verdict last;

  private record Verdict(List<Member> gossip, Object hazelcast, boolean isEnough) {}

  /**
   * A guard that accepts a part of Hazelcast if {@code isEnough} does, given gossip's members and
   * Hazelcast's.
   */
  ViewGuard(
      Membership membership,
      Supplier<@Nullable HazelcastInstance> instance,
      BiPredicate<List<Member>, Collection<String>> isEnough) {
    this.isEnough = isEnough;
    this.membership = membership;
    this.instance = instance;
  }

  /** Why answers cannot be relied on; null if they can. */
  @Override
  public @Nullable String get() {
    if (!membership.isInContact()) {
      return "this process stood still and has not heard from another node since";
    }
    var present = instance.get();
    if (present == null) {
      return "Hazelcast has not joined yet";
    }
    try {
      return judge(present).isEnough ? null : "Hazelcast does not see most nodes";
    } catch (HazelcastInstanceNotActiveException e) {
      return "Hazelcast has ended";
    }
  }

  /** Asked twice for each batch, and the views rarely change. */
  @SuppressWarnings("ReferenceEquality") // Hazelcast replaces its set at each change
  private Verdict judge(HazelcastInstance present) {
    var gossip = membership.members();
    Object hazelcast = present.getCluster().getMembers();
    Verdict known = last;
    if (known == null || !known.gossip.equals(gossip) || known.hazelcast != hazelcast) {
      known =
          new Verdict(
              gossip,
              hazelcast,
              isEnough.test(gossip, new HashSet<>(new HazelcastInside(present).members())));
      last = known;
    }
    return known;
  }

  /** Whether {@code seen} has more of the nodes that store something than it lacks. */
  static boolean isMostOf(List<Member> members, Collection<String> seen) {
    return lead(members, seen) > 0;
  }

  /**
   * As {@link #isMostOf}; if no part has most nodes, the one with the first node. That is enough
   * for names: their owners restore what this part lacks.
   */
  static boolean decidesNames(List<Member> members, Collection<String> seen) {
    int lead = lead(members, seen);
    var storing =
        members.stream()
            .filter(member -> member.isUp() && member.metadata().arbiterReady())
            .toList();
    Predicate<Member> isHere = member -> seen.contains(member.id().toString());
    boolean isNoMajority =
        lead == 0
            || storing.stream()
                .allMatch(isHere.or(member -> member.metadata().arbiterOutnumbered()));
    return lead > 0 || (isNoMajority && storing.stream().limit(1).anyMatch(isHere));
  }

  private static int lead(List<Member> members, Collection<String> seen) {
    int present = 0;
    int missing = 0;
    for (Member member : members) {
      if (member.isUp() && seen.contains(member.id().toString())) {
        present++;
      } else if (member.isUp() && member.metadata().arbiterReady()) {
        missing++;
      }
    }
    return present - missing;
  }
}
