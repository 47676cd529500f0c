package io.roster.node.fleet.internal;

import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Membership;
import io.roster.net.nodes.Nodes;
import io.roster.net.transport.Transport;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.groups.Topics;
import io.roster.node.groups.internal.PublicationTap;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.node.quorum.internal.Tenure;
import java.time.InstantSource;
import java.util.Map;

/**
 * What a fleet needs of its node.
 *
 * @param beforeMonitors reports a node's failure before monitors of its processes fire
 * @param provided the objects that modules provide for workers
 */
public record FleetPorts(
    ProcessSystem processes,
    ByteBudget budget,
    Transport transport,
    Nodes.Network network,
    Membership membership,
    Membership beforeMonitors,
    GlobalNames names,
    WorkerNames workerNames,
    Topics topics,
    PublicationTap publications,
    MessageCodec messages,
    NodeMeters meters,
    Tenure quorum,
    Map<Class<?>, Object> provided,
    InstantSource clock) {}
