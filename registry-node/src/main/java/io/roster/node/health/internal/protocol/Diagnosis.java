package io.roster.node.health.internal.protocol;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The nodes that a majority of the judges finds sick, and those of them that are set aside.
 *
 * @param dead those that are set aside and do not merely flap, but stay dead
 * @param silent those that are set aside and do not reply promptly at present
 * @param spared those that are set aside but have been well for long enough to return to Hazelcast
 */
public record Diagnosis(
    Map<NodeName, Set<Symptom>> sick,
    Set<NodeName> aside,
    Set<NodeName> dead,
    Set<NodeName> silent,
    Set<NodeName> spared) {

  public static final Diagnosis NONE = new Diagnosis(Map.of(), Set.of());

  public Diagnosis(Map<NodeName, Set<Symptom>> sick, Set<NodeName> aside) {
    this(sick, aside, Set.of(), aside, Set.of());
  }

  /** The nodes that are to leave Hazelcast. */
  public Set<NodeName> excluded() {
    return Sets.difference(aside, spared);
  }

  /** One line for each sick node, for operators. */
  public List<String> lines() {
    return sick.keySet().stream().sorted().map(this::line).toList();
  }

  public String line(NodeName node) {
    Set<Symptom> seen = sick.get(node);
    if (seen == null) {
      return node + " is no longer reported as sick";
    }
    return node
        + (aside.contains(node) ? " is sick and set aside: " : " is sick: ")
        + seen.stream().sorted().map(it -> it.text).collect(Collectors.joining(", "));
  }
}
