package io.roster.node.internal;

import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Membership;
import io.roster.net.nodes.Nodes;
import io.roster.net.transport.Transport;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.names.internal.NameStore;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * What the {@link NodeServices} run on: sockets and Hazelcast in production, memory in a test.
 *
 * @param beforeMonitors reports a node's failure before monitors of its processes fire, so that its
 *     names are free by then
 * @param provided the objects that modules provide for workers
 * @param storage present if the workers are in a database
 */
public record NodePorts(
    ProcessSystem system,
    Transport transport,
    Nodes.Network network,
    Membership membership,
    Membership beforeMonitors,
    NameStore names,
    RecordStore records,
    Map<Class<?>, Object> provided,
    Optional<Storage> storage) {

  /** A database, and what creates the named threads that may block on it. */
  public record Storage(Database database, Function<String, Executor> threads) {}
}
