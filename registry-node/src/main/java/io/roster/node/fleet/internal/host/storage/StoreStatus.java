package io.roster.node.fleet.internal.host.storage;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.side.Standing;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How this node and its database are doing.
 *
 * @param location without any password
 * @param problem why the database does not answer, if it does not
 * @param side the nodes that run the workers
 * @param ids the number of stored ids of each type, as of the last {@code
 *     FleetAdmin.readStoreStatus}
 * @param warnings settings of the database that weaken the guarantees
 * @param kept how many states are set aside, as of the same time; at most 10,000
 * @param goneBack when a node last found that the database had lost writes
 */
public record StoreStatus(
    String location,
    Standing standing,
    Optional<String> problem,
    Set<NodeId> side,
    Map<String, Long> ids,
    List<String> warnings,
    long kept,
    Optional<Instant> goneBack) {}
