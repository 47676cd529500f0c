package io.roster.node.admin.picture;

import io.roster.node.admin.picture.TypeHistory.Figures;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.internal.metrics.NodeScans;
import io.roster.node.internal.metrics.StoredStates;
import io.roster.node.internal.metrics.WorkerCensus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The worker types of the cluster as this node sees them. Thread-safe. */
record TypePicture(NodeMeters meters, NodeScans scans, TypeHistory history) {

  /**
   * One type. The components are JSON keys.
   *
   * @param storedIds does not count declared workers
   */
  record Summary(String type, int running, long storedIds, Figures lastMinute) {}

  /** Sorted by name. */
  List<Summary> summaries(long nowMillis) {
    Map<String, Long> stored = storedIds();
    var summaries = new ArrayList<Summary>();
    running()
        .forEach(
            (type, running) -> {
              Figures figures = history.lastMinute(type, nowMillis);
              summaries.add(new Summary(type, running, stored.getOrDefault(type, 0L), figures));
            });
    return summaries;
  }

  /** The number of running workers, for every known type. */
  SortedMap<String, Integer> running() {
    WorkerCensus census = scans.workers();
    var running = new TreeMap<>(census.runningIdsByType());
    census
        .listed()
        .forEach(it -> running.merge(it.workerType(), it.pid().isPresent() ? 1 : 0, Integer::sum));
    for (var types : List.of(meters.types(), storedIds().keySet(), history.types())) {
      types.forEach(type -> running.putIfAbsent(type, 0));
    }
    return running;
  }

  private Map<String, Long> storedIds() {
    return scans.states().orElse(StoredStates.NONE).ids();
  }
}
