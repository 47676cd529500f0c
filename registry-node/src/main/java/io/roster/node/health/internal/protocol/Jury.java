package io.roster.node.health.internal.protocol;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeName;
import io.roster.node.health.internal.protocol.HealthMessage.Opinion;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the judges, and counts their opinions.
 *
 * @param nodes the members that are up or have just died, including this node
 */
record Jury(Set<NodeName> judges, Set<NodeName> voters, Set<NodeName> nodes, Set<NodeName> up) {

  /** Of two nodes, neither can tell which is sick. */
  private static final int JUDGES_MIN = 3;

  /** Outvotes two sick judges. More would only add probes. */
  private static final int JUDGES_WITHOUT_VOTERS = 5;

  /** The judges are the voters, and where those are too few, the first nodes by name. */
  static Jury of(Set<NodeName> voters, SortedSet<NodeName> nodes, Set<NodeName> up) {
    var judges = new TreeSet<>(voters);
    int wanted = voters.isEmpty() ? JUDGES_WITHOUT_VOTERS : JUDGES_MIN;
    for (var next = nodes.iterator(); judges.size() < wanted && next.hasNext(); ) {
      judges.add(next.next());
    }
    return new Jury(judges.size() < JUDGES_MIN ? Set.of() : judges, voters, nodes, up);
  }

  Jury withAllUp() {
    return new Jury(judges, voters, nodes, nodes);
  }

  int majority() {
    return judges.size() / 2 + 1;
  }

  /** Counts the current opinions of the judges. */
  Diagnosis count(Map<NodeName, Opinion> opinions) {
    var named = new TreeSet<NodeName>();
    opinions.values().forEach(it -> named.addAll(it.seen().keySet()));
    named.retainAll(nodes);
    if (named.isEmpty()) {
      return Diagnosis.NONE;
    }
    // A judge that is accused itself, or accuses half of the cluster, is the likelier cause.
    List<Opinion> credible =
        opinions.entrySet().stream()
            .filter(it -> !isConvicted(it.getKey(), opinions.values()))
            .map(Map.Entry::getValue)
            .filter(it -> 2 * named.stream().filter(it::accuses).count() < nodes.size())
            .toList();
    var sick = new TreeMap<NodeName, Set<Symptom>>();
    var aside = new TreeSet<NodeName>();
    for (NodeName node : named) {
      boolean isConvicted = isConvicted(node, credible);
      var seen = EnumSet.noneOf(Symptom.class);
      for (Symptom symptom : Symptom.values()) {
        long votes = credible.stream().filter(it -> it.of(node).contains(symptom)).count();
        if (symptom.isHarmful() ? isConvicted && votes > 0 : votes >= majority()) {
          seen.add(symptom);
        }
      }
      if (!seen.isEmpty()) {
        sick.put(node, seen);
      }
      if (isConvicted
          && credible.stream().allMatch(Opinion::allowsAside)
          && leavesMajorities(Sets.union(aside, Set.of(node)))) {
        aside.add(node);
      }
    }
    var spared = new TreeSet<>(Sets.filter(aside, node -> isSpared(node, credible)));
    return new Diagnosis(sick, aside, Set.of(), aside, spared);
  }

  /** Needs all accusers. */
  private static boolean isSpared(NodeName node, List<Opinion> opinions) {
    return opinions.stream().allMatch(it -> !it.accuses(node) || it.spared().contains(node));
  }

  /**
   * A verdict stands with one vote less, because a judge that has just started has seen nothing.
   */
  private boolean isConvicted(NodeName node, Collection<Opinion> opinions) {
    boolean stands = opinions.stream().anyMatch(it -> it.aside().contains(node));
    return opinions.stream().filter(it -> it.accuses(node)).count()
        >= majority() - (stands ? 1 : 0);
  }

  boolean leavesMajorities(Set<NodeName> aside) {
    Set<NodeName> rest = Sets.difference(up, aside);
    return rest.size() > aside.size()
        && (voters.isEmpty() || 2 * Sets.intersection(voters, rest).size() > voters.size());
  }
}
