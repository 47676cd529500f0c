package io.roster.node.fleet.internal.host.job;

import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.report.FailureLog;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.process.NodeWorkerContext;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.routing.ShardAddresses;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.side.WorkingSide;
import java.util.function.BooleanSupplier;

/**
 * What the jobs of a node need of it.
 *
 * @param canStore whether workers can store changes
 * @param isFull whether the store refuses changes that make a row larger
 * @param seesAllWorkers whether a declared worker that is not in the store exists on no side
 */
public record JobPorts(
    ProcessRuntime system,
    FailureLog log,
    Placement placement,
    WorkingSide side,
    ShardLoop loop,
    StoreLanes lanes,
    Envelopes envelopes,
    ShardAddresses addresses,
    NodeWorkerContext.Services services,
    BooleanSupplier canStore,
    BooleanSupplier isFull,
    BooleanSupplier seesAllWorkers) {}
