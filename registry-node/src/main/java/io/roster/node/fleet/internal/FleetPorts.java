package io.roster.node.fleet.internal;

import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Transport;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.groups.Topics;
import io.roster.node.names.GlobalNames;
import io.roster.node.quorum.internal.QuorumLease;
import java.time.InstantSource;
import java.util.Map;

/** What a fleet is assembled from. Modules supply the {@code provided} objects for workers. */
public record FleetPorts(
    ProcessSystem processes,
    Transport transport,
    Membership membership,
    GlobalNames names,
    Topics topics,
    MessageCodec messages,
    NodeMeters meters,
    QuorumLease quorum,
    Map<Class<?>, Object> provided,
    InstantSource clock) {}
