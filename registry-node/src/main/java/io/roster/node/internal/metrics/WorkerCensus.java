package io.roster.node.internal.metrics;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.WorkerView;
import java.util.List;
import java.util.Map;

/**
 * The workers of the cluster. Ids are only counted, because there can be any number of them.
 *
 * @param listed the declared workers
 * @param runningIds the running ids, by node
 * @param runningIdsByType the same ids, by type
 */
public record WorkerCensus(
    List<WorkerView> listed,
    Map<NodeId, Integer> runningIds,
    Map<String, Integer> runningIdsByType) {

  /** The stored ids that do not run. A running id may not be stored yet. */
  public long idleIds(Map<String, Long> storedByType) {
    return storedByType.entrySet().stream()
        .mapToLong(it -> Math.max(0, it.getValue() - runningIdsByType.getOrDefault(it.getKey(), 0)))
        .sum();
  }
}
