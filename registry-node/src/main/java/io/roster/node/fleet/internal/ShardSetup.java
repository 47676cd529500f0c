package io.roster.node.fleet.internal;

import io.roster.net.membership.Membership;
import io.roster.net.nodes.Nodes;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.upgrade.Upgrade;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * What workers on shards need besides their {@link FleetPorts}.
 *
 * @param partitions the store, if there is no database
 * @param threads creates a thread with this name, which may block on the store
 * @param beforeMonitors reports a node's failure before monitors of its processes fire
 * @param hasSeeds whether the node should look for others before it runs workers alone
 * @param upgrade present if the cluster may have nodes from before the memory store had shards
 */
public record ShardSetup(
    Optional<Database> database,
    MemoryPartitions partitions,
    Function<String, Executor> threads,
    Membership beforeMonitors,
    Nodes.Network network,
    boolean hasSeeds,
    int processesMax,
    Optional<Upgrade.Setup> upgrade) {}
