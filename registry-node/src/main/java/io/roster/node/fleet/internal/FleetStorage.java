package io.roster.node.fleet.internal;

import io.roster.node.fleet.internal.host.storage.ConversionMarker;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.store.Database;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Where workers are: in the database if there is one, and otherwise in the partitions.
 *
 * @param threads creates the named threads that may block on the store
 * @param conversionMarker present if the partitions are in Hazelcast
 */
public record FleetStorage(
    Optional<Database> database,
    MemoryPartitions partitions,
    Function<String, Executor> threads,
    Optional<ConversionMarker.Source> conversionMarker) {}
