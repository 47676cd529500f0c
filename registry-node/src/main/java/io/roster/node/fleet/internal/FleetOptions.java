package io.roster.node.fleet.internal;

import io.roster.net.options.LinkOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of one node's fleet.
 *
 * @param startTimeout how long {@code Fleet.start} waits
 * @param dataDirectory an existing directory for the list of declared workers
 * @param messageBytesMax the size limit of the links
 * @param drainTimeout {@code roster.stop.drain}
 */
public record FleetOptions(
    Duration startTimeout,
    Optional<Path> dataDirectory,
    int messageBytesMax,
    Duration drainTimeout) {

  public static final FleetOptions DEFAULT =
      new FleetOptions(
          Duration.ofSeconds(10),
          Optional.empty(),
          LinkOptions.Limits.DEFAULT.frameBytesMax(),
          Duration.ZERO);

  public FleetOptions withDataDirectory(Path directory) {
    return new FleetOptions(startTimeout, Optional.of(directory), messageBytesMax, drainTimeout);
  }

  public FleetOptions withMessageBytesMax(int bytesMax) {
    return new FleetOptions(startTimeout, dataDirectory, bytesMax, drainTimeout);
  }

  public FleetOptions withDrainTimeout(Duration timeout) {
    return new FleetOptions(startTimeout, dataDirectory, messageBytesMax, timeout);
  }
}
