package io.roster.node.quorum.internal.protocol;

import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Counts the grants that this node receives, and derives from them who else may hold a lease.
 *
 * <p>Two majorities share a voter, and its later grant lists the node that got the earlier one. So
 * of two holders, at least one knows the other. It may forget the other when a majority omit it in
 * one round. Those grants are at most {@link TenureTiming#REPLY} apart, which is less than a voter
 * keeps a lease beyond {@link TenureTiming#HOLD}. So there was a moment when none of them supported
 * that lease, and its owners have ended.
 */
final class Grants {
  private static final long REPLY_NANOS = TenureTiming.REPLY.toNanos();
  private static final long HOLD_NANOS = TenureTiming.HOLD.toNanos();

  private final NodeId self;
  private Set<NodeName> voters;

  /** For each open round, the grant of each voter. */
  private final NavigableMap<Long, Map<NodeName, QuorumMessage.Grant>> rounds = new TreeMap<>();

  private final Map<NodeName, Long> lastGrantedRound = new HashMap<>();

  private SortedSet<NodeId> otherHolders = ImmutableSortedSet.of();
  private SortedSet<NodeName> reachableVoters = ImmutableSortedSet.of();

  Grants(NodeId self, Set<NodeName> voters) {
    this.self = self;
    this.voters = voters;
  }

  /** The open rounds were sent with the former list, so they are dropped. */
  void countBy(Set<NodeName> list) {
    voters = list;
    rounds.clear();
    lastGrantedRound.keySet().retainAll(list);
    reachableVoters = ImmutableSortedSet.copyOf(lastGrantedRound.keySet());
  }

  static int majorityOf(Set<NodeName> list) {
    return list.size() / 2 + 1;
  }

  /**
   * Whether these replies speak for a list. A member that has forgotten may have known a newer
   * list, so it counts only if all members have replied.
   */
  static boolean isEnough(int listSize, Collection<Boolean> haveForgotten) {
    return haveForgotten.size() == listSize
        || 2 * Collections.frequency(haveForgotten, false) > listSize;
  }

  SortedSet<NodeId> otherHolders() {
    return otherHolders;
  }

  SortedSet<NodeName> reachableVoters() {
    return reachableVoters;
  }

  void open(long round) {
    rounds.headMap(round - REPLY_NANOS).clear();
    rounds.put(round, new HashMap<>());
    if (lastGrantedRound.values().removeIf(granted -> round - granted >= HOLD_NANOS)) {
      reachableVoters = ImmutableSortedSet.copyOf(lastGrantedRound.keySet());
    }
  }

  /** Returns whether a majority has granted this round in time, and no later round. */
  boolean add(NodeId from, QuorumMessage.Grant grant, long nowNanos) {
    NodeName voter = from.name();
    long round = grant.round();
    if (!voters.contains(voter) || nowNanos - round > REPLY_NANOS) {
      return false;
    }
    if (lastGrantedRound.put(voter, round) == null) {
      reachableVoters = ImmutableSortedSet.copyOf(lastGrantedRound.keySet());
    }
    var lists = rounds.get(round);
    if (lists == null) {
      return false;
    }
    lists.put(voter, grant);
    if (!isEnough(
        voters.size(), Collections2.transform(lists.values(), QuorumMessage.Grant::hasForgotten))) {
      return false;
    }
    rounds.headMap(round).clear();
    review(lists.values());
    return true;
  }

  void forget(NodeId node) {
    otherHolders = ImmutableSortedSet.copyOf(Sets.difference(otherHolders, Set.of(node)));
  }

  private void review(Collection<QuorumMessage.Grant> lists) {
    var listed = new HashSet<NodeId>();
    lists.forEach(it -> listed.addAll(it.holders()));
    listed.removeIf(node -> node.equals(self) || isExpired(node, lists));
    if (!listed.equals(otherHolders)) {
      otherHolders = ImmutableSortedSet.copyOf(listed);
    }
  }

  private boolean isExpired(NodeId node, Collection<QuorumMessage.Grant> lists) {
    int omissions = 0;
    for (var listed : lists) {
      omissions += listed.holders().contains(node) ? 0 : 1;
    }
    return omissions >= majorityOf(voters);
  }
}
