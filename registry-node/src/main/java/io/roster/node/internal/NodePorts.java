package io.roster.node.internal;

import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Membership;
import io.roster.net.nodes.Nodes;
import io.roster.net.transport.Transport;
import io.roster.node.fleet.internal.FleetStorage;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.names.internal.NameStore;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/**
 * What the {@link NodeServices} run on: sockets and Hazelcast in production, memory in a test.
 *
 * @param beforeMonitors reports a node's failure before monitors of its processes fire, so that its
 *     names are free by then
 * @param provided the objects that modules provide for workers
 * @param clock that of durable timers
 * @param logFolder where a voter may keep its log
 */
public record NodePorts(
    ProcessSystem system,
    Transport transport,
    Nodes.Network network,
    Membership membership,
    Membership beforeMonitors,
    NameStore names,
    Map<Class<?>, Object> provided,
    InstantSource clock,
    FleetStorage storage,
    Optional<LogFolder> logFolder) {}
