package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeName;
import java.util.Set;

/**
 * Which nodes need Hazelcast for their workers.
 *
 * @param exist whether the cluster has worker types and the memory store
 * @param drained the nodes that are set aside and own no shard
 * @param irreplaceable the nodes that are set aside and can run a type that no healthy node can
 */
public record StoreNeeds(boolean exist, Set<NodeName> drained, Set<NodeName> irreplaceable) {

  public static final StoreNeeds NONE = new StoreNeeds(false, Set.of(), Set.of());
}
