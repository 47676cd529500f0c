package io.roster.node.quorum.internal.protocol;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.Collection;
import java.util.HashMap;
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
  private static final long NEVER_ASKED = Long.MIN_VALUE;

  private final NodeId self;
  private final Set<NodeName> voters;
  private final int majority;

  /** For each open round, the grant of each voter. */
  private final NavigableMap<Long, Map<NodeName, QuorumMessage.Grant>> rounds = new TreeMap<>();

  private final Map<NodeName, Long> lastGrantedRound = new HashMap<>();

  /** The other possible holders, and when each last asked this node about a name. */
  private final Map<NodeId, Long> askedNanos = new HashMap<>();

  /** The run of each voter that has last sent a grant. */
  private final Map<NodeName, NodeId> grantors = new HashMap<>();

  private Set<NodeId> skippable = Set.of();
  private SortedSet<NodeId> otherHolders = ImmutableSortedSet.of();
  private SortedSet<NodeName> reachableVoters = ImmutableSortedSet.of();

  Grants(NodeId self, Set<NodeName> voters) {
    this.self = self;
    this.voters = voters;
    majority = voters.size() / 2 + 1;
  }

  SortedSet<NodeId> otherHolders() {
    return otherHolders;
  }

  Set<NodeId> skippable() {
    return skippable;
  }

  boolean hasGranted(NodeId node) {
    return node.equals(grantors.get(node.name()));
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
    grantors.put(voter, from);
    if (lastGrantedRound.put(voter, round) == null) {
      reachableVoters = ImmutableSortedSet.copyOf(lastGrantedRound.keySet());
    }
    var lists = rounds.get(round);
    if (lists == null) {
      return false;
    }
    lists.put(voter, grant);
    if (lists.size() < majority) {
      return false;
    }
    rounds.headMap(round).clear();
    review(round, lists.values());
    return true;
  }

  /** A node that asks has a lease, of which the rounds sent so far may know nothing. */
  void askedBy(NodeId node, long nowNanos) {
    if (askedNanos.put(node, nowNanos) == null) {
      holdersChanged();
    }
  }

  void forget(NodeId node) {
    askedNanos.remove(node);
    holdersChanged();
  }

  private void review(long round, Collection<QuorumMessage.Grant> lists) {
    boolean isChanged =
        askedNanos
            .entrySet()
            .removeIf(known -> known.getValue() < round && isExpired(known.getKey(), lists));
    for (var listed : lists) {
      for (NodeId node : listed.holders()) {
        if (!askedNanos.containsKey(node) && !node.equals(self) && !isExpired(node, lists)) {
          askedNanos.put(node, NEVER_ASKED);
          isChanged = true;
        }
      }
    }
    if (isChanged) {
      holdersChanged();
    }
    if (!skippable.equals(otherHolders)) {
      skippable = ImmutableSet.copyOf(Sets.filter(otherHolders, node -> isSkippable(node, lists)));
    }
  }

  private boolean isSkippable(NodeId node, Collection<QuorumMessage.Grant> lists) {
    return skippable.contains(node) || lists.stream().anyMatch(it -> it.skippable().contains(node));
  }

  private boolean isExpired(NodeId node, Collection<QuorumMessage.Grant> lists) {
    int omissions = 0;
    for (var listed : lists) {
      omissions += listed.holders().contains(node) ? 0 : 1;
    }
    return omissions >= majority;
  }

  private void holdersChanged() {
    otherHolders = ImmutableSortedSet.copyOf(askedNanos.keySet());
  }
}
