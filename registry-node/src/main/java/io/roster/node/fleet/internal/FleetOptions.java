package io.roster.node.fleet.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of one node's fleet. Only tests change the durations.
 *
 * @param startDelay how long after a join missing workers start, so that few start on the wrong
 *     node while a cluster forms
 * @param moveDelay how long after a membership change workers move, so that several joins cause one
 *     round of moves
 * @param dataDirectory an existing directory for the list of desired workers
 */
public record FleetOptions(
    Duration startDelay, Duration moveDelay, Duration startTimeout, Optional<Path> dataDirectory) {

  public static final FleetOptions DEFAULT =
      new FleetOptions(
          Duration.ofMillis(300), Duration.ofSeconds(1), Duration.ofSeconds(10), Optional.empty());

  FleetOptions withDelays(Duration start, Duration move) {
    return new FleetOptions(start, move, startTimeout, dataDirectory);
  }

  public FleetOptions withDataDirectory(Path directory) {
    return new FleetOptions(startDelay, moveDelay, startTimeout, Optional.of(directory));
  }
}
