package io.roster.testkit.gossip;

import java.util.List;

/**
 * The measurements of one run, in simulated time. A list is empty if the scenario lacks that
 * measurement.
 *
 * @param seenMicros the detection time of each observer, sorted
 * @param largerMillis the last detection on the larger side of a split
 * @param falsePositives how often a reachable node that was running or waiting for the CPU was
 *     declared dead
 * @param falseAtHealthy the false positives whose observer was healthy
 * @param slowDeaths how often a slow node was declared dead
 * @param healMillis the time from a heal or mass restart until all views were correct
 */
public record TrialResult(
    long seed,
    List<Long> seenMicros,
    List<Long> largerMillis,
    List<Long> smallerMillis,
    long falsePositives,
    long falseAtHealthy,
    long slowDeaths,
    double bytesPerNodePerSecond,
    double packetsPerNodePerSecond,
    List<Long> healMillis) {

  /** The first detection, in milliseconds. */
  public List<Long> first() {
    return seenMicros.isEmpty() ? List.of() : List.of(seenMicros.getFirst() / 1_000);
  }

  /** The last detection, in milliseconds. */
  public List<Long> all() {
    return seenMicros.isEmpty() ? List.of() : List.of(seenMicros.getLast() / 1_000);
  }
}
