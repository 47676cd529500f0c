package io.roster.node.log.internal.voter;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Scheduler;
import io.roster.node.log.internal.LogState;
import io.roster.node.log.internal.file.LogFolder;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What a voter's objects get from their node.
 *
 * @param voters the named voters, by name
 * @param snapshotEntries a snapshot is taken at each multiple of this index
 */
public record VoterContext(
    NodeId self,
    String cluster,
    List<NodeName> voters,
    Optional<LogFolder> folder,
    Supplier<LogState> states,
    Scheduler scheduler,
    RandomGenerator random,
    int snapshotEntries) {}
