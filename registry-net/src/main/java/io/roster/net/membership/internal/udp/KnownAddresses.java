package io.roster.net.membership.internal.udp;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * Selects the addresses that a node saves for its next start. Includes members that left, because
 * the last node of a cluster shutdown knows no others.
 */
public final class KnownAddresses {

  private static final int MEMBERS_MAX = 1_024;

  /*
   * A node that restarts during a split must keep addresses of the other side. One valid address
   * is enough, and many stale ones would delay the seeds.
   */
  private static final int EARLIER_MAX = 64;

  private KnownAddresses() {}

  /** Returns the other members ordered by state, then the earlier addresses that are now unused. */
  public static List<InetSocketAddress> merge(
      Collection<InetSocketAddress> earlier, Collection<Member> members, NodeName self) {
    var own = new ArrayList<InetSocketAddress>();
    var known = new LinkedHashSet<InetSocketAddress>();
    members.stream()
        .sorted(Comparator.comparing(Member::state))
        .forEach(
            member -> (member.id().name().equals(self) ? own : known).add(member.gossipAddress()));
    own.forEach(known::remove);
    var merged = new ArrayList<>(known.stream().limit(MEMBERS_MAX).toList());
    earlier.stream()
        .distinct()
        .filter(address -> !known.contains(address) && !own.contains(address))
        .limit(EARLIER_MAX)
        .forEach(merged::add);
    return merged;
  }
}
