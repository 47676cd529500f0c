package io.roster.node.fleet.internal;

import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Transport;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.names.GlobalNames;
import java.util.Map;

/**
 * What a node's part of the fleet stands on.
 *
 * @param processes the processes of this node; its clock is the fleet's
 * @param transport links to other nodes; the fleet takes the frames of its feature
 * @param membership who is up
 * @param names who has which name
 * @param records where the state of workers is stored
 * @param messages converts messages, states and arguments to bytes
 * @param provided the objects that modules provide to workers, by type
 */
public record FleetPorts(
    ProcessSystem processes,
    Transport transport,
    Membership membership,
    GlobalNames names,
    RecordStore records,
    MessageCodec messages,
    Map<Class<?>, Object> provided) {}
