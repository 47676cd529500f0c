package io.roster.node.log.internal.voter;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Scheduler;
import io.roster.node.log.internal.LogState;
import io.roster.node.log.internal.file.LogFolder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What a voter's objects get from their node.
 *
 * @param wish the voters in the configuration, by name
 * @param snapshotEntries a snapshot is taken at each multiple of this index
 * @param doubtWait how long grants wait for absent voters after a restart of all others
 * @param awaitsLinks whether other nodes may be there, but are not linked yet. Thread-safe
 */
public record VoterContext(
    NodeId self,
    String cluster,
    List<NodeName> wish,
    Optional<LogFolder> folder,
    Supplier<LogState> states,
    Scheduler scheduler,
    RandomGenerator random,
    int snapshotEntries,
    Duration doubtWait,
    BooleanSupplier awaitsLinks) {

  /** Only a node with a folder votes. */
  LogFolder voterFolder() {
    return folder.orElseThrow();
  }
}
