package io.roster.node.fleet.internal;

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
 * @param hasStore whether the options choose a store, as types with a state require
 * @param hasSeeds whether the node should look for others before it runs workers alone
 */
public record FleetOptions(
    Duration startTimeout,
    Optional<Path> dataDirectory,
    int messageBytesMax,
    Duration drainTimeout,
    boolean hasStore,
    boolean hasSeeds,
    int processesMax) {

  public static final Duration START_TIMEOUT = Duration.ofSeconds(10);
}
