package io.roster.testkit.drill.partition;

import java.util.Map;
import java.util.Set;

/**
 * The state of the nodes at the end of a drill.
 *
 * @param replicas each node's map from name to pid
 * @param alive the ids of the claims whose processes are alive
 */
public record FinalState(Map<Integer, Map<String, String>> replicas, Set<Integer> alive) {

  public boolean replicasEqual() {
    return replicas.values().stream().distinct().count() <= 1;
  }
}
