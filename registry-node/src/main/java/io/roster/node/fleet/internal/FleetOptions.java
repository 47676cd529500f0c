package io.roster.node.fleet.internal;

import io.roster.net.options.LinkOptions;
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
 * @param messageBytesMax the size limit of the links
 */
public record FleetOptions(
    Duration startDelay,
    Duration moveDelay,
    Duration startTimeout,
    Optional<Path> dataDirectory,
    int messageBytesMax) {

  public static final FleetOptions DEFAULT =
      new FleetOptions(
          Duration.ofMillis(300), Duration.ofSeconds(1), Duration.ofSeconds(10), Optional.empty());

  public FleetOptions(
      Duration startDelay,
      Duration moveDelay,
      Duration startTimeout,
      Optional<Path> dataDirectory) {
    this(
        startDelay,
        moveDelay,
        startTimeout,
        dataDirectory,
        LinkOptions.Limits.DEFAULT.frameBytesMax());
  }

  FleetOptions withDelays(Duration start, Duration move) {
    return new FleetOptions(start, move, startTimeout, dataDirectory, messageBytesMax);
  }

  public FleetOptions withDataDirectory(Path directory) {
    return new FleetOptions(
        startDelay, moveDelay, startTimeout, Optional.of(directory), messageBytesMax);
  }

  public FleetOptions withMessageBytesMax(int bytesMax) {
    return new FleetOptions(startDelay, moveDelay, startTimeout, dataDirectory, bytesMax);
  }
}
