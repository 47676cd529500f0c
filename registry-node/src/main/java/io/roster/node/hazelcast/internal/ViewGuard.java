package io.roster.node.hazelcast.internal;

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

/**
 * Rejects the results of a Hazelcast member that may have been excluded. Thread-safe.
 *
 * <p>A member that was excluded during a pause continues as its own cluster. It needs no backup, so
 * its writes would succeed although its workers now run elsewhere. A Hazelcast cluster must
 * therefore contain most of the nodes that gossip sees.
 */
public final class ViewGuard implements Supplier<@Nullable String> {

  private final Membership membership;
  private final Supplier<@Nullable HazelcastInstance> instance;

  private final BiPredicate<List<Member>, Collection<String>> isEnough;
  private volatile @Nullable Verdict last;

  private record Verdict(List<Member> gossip, Object hazelcast, boolean isEnough) {}

  public ViewGuard(
      Membership membership,
      Supplier<@Nullable HazelcastInstance> instance,
      BiPredicate<List<Member>, Collection<String>> isEnough) {
    this.isEnough = isEnough;
    this.membership = membership;
    this.instance = instance;
  }

  /** Returns why results are unreliable, or null. */
  @Override
  public @Nullable String get() {
    if (!membership.isInContact()) {
      return "this node was paused and has not reached another node since";
    }
    var current = instance.get();
    if (current == null) {
      return "Hazelcast has not joined yet";
    }
    try {
      return evaluate(current).isEnough ? null : "Hazelcast does not see most nodes";
    } catch (HazelcastInstanceNotActiveException e) {
      return "Hazelcast has ended";
    }
  }

  /** Cached, because it runs twice per batch. */
  @SuppressWarnings("ReferenceEquality") // Hazelcast replaces its set at each change
  private Verdict evaluate(HazelcastInstance current) {
    var gossip = membership.members();
    Object hazelcast = current.getCluster().getMembers();
    Verdict known = last;
    if (known == null || !known.gossip.equals(gossip) || known.hazelcast != hazelcast) {
      known =
          new Verdict(
              gossip,
              hazelcast,
              isEnough.test(gossip, new HashSet<>(new HazelcastInternals(current).members())));
      last = known;
    }
    return known;
  }

  /** Whether {@code seen} contains a majority of the nodes that have a Hazelcast member. */
  public static boolean isMostOf(List<Member> members, Collection<String> seen) {
    return lead(members, seen) > 0;
  }

  /**
   * Like {@link #isMostOf}, but without any majority the part with the first node decides. That is
   * safe for names, because owners restore missing claims.
   */
  public static boolean decidesNames(List<Member> members, Collection<String> seen) {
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
    int current = 0;
    int missing = 0;
    for (Member member : members) {
      if (member.isUp() && seen.contains(member.id().toString())) {
        current++;
      } else if (member.isUp() && member.metadata().arbiterReady()) {
        missing++;
      }
    }
    return current - missing;
  }
}
