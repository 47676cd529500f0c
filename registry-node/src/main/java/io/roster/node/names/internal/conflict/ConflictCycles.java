package io.roster.node.names.internal.conflict;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.graph.ElementOrder;
import com.google.common.graph.MutableValueGraph;
import com.google.common.graph.Traverser;
import com.google.common.graph.ValueGraphBuilder;
import io.roster.core.identity.Pid;
import io.roster.node.names.claim.Claim;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Breaks cycles of owners in which each survives only if the next does not, such as two that have
 * registered two names in opposite orders. The owner of the oldest claim wins all its names. Nodes
 * with the same claims pick the same owner.
 */
public final class ConflictCycles {
  /** A newer claim that is to win against an older one. */
  public record Reversal(Claim winner, Claim loser) {}

  /** An edge leads from an owner to an older claimant of one of its names. */
  private final MutableValueGraph<Pid, Reversal> awaits =
      ValueGraphBuilder.directed().incidentEdgeOrder(ElementOrder.<Pid>stable()).build();

  private final Map<Pid, Long> oldestSince = new HashMap<>();

  /** Adds the rival claims to one name. */
  public void add(List<Claim> rivals) {
    for (Claim claim : rivals) {
      for (Claim other : rivals) {
        if (Claim.OLDER_FIRST.compare(other, claim) < 0 && !claim.isFenced()) {
          awaits.putEdgeValue(claim.owner(), other.owner(), new Reversal(claim, other));
          oldestSince.merge(claim.owner(), claim.since(), Math::min);
          oldestSince.merge(other.owner(), other.since(), Math::min);
        }
      }
    }
  }

  /** Leaves out a cycle that also awaits an owner outside, because that owner may break it. */
  public List<Reversal> reversals() {
    var reversals = new ArrayList<Reversal>();
    var seen = new HashSet<Pid>();
    Traverser<Pid> backwards =
        Traverser.forGraph(it -> Sets.difference(awaits.predecessors(it), seen));
    for (Pid owner : oldestFirst()) {
      if (seen.contains(owner)) {
        continue;
      }
      Set<Pid> waiting = ImmutableSet.copyOf(backwards.breadthFirst(owner));
      seen.addAll(waiting);
      if (Iterables.all(Traverser.forGraph(awaits).breadthFirst(owner), waiting::contains)) {
        for (Pid rival : awaits.successors(owner)) {
          reversals.add(awaits.edgeValue(owner, rival).orElseThrow());
        }
      }
    }
    return reversals;
  }

  private List<Pid> oldestFirst() {
    Comparator<Map.Entry<Pid, Long>> byAge = Map.Entry.comparingByValue();
    return oldestSince.entrySet().stream()
        .sorted(byAge.thenComparing(Map.Entry.comparingByKey()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
