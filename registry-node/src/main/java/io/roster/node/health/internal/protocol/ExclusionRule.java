package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeName;

/**
 * Decides whether a judge wants a node that is set aside out of Hazelcast too.
 *
 * <p>With the memory store, an exclusion ends the node's workers as a crash does, and the node
 * cannot use the store afterwards. So a node that replies stays until it has handed over its shards
 * and its fault has proved to last.
 */
final class ExclusionRule {

  /** How a peer is doing in one round. */
  enum Condition {
    /** Not set aside, or well for long enough to hold copies again. */
    WELL,
    /** Its fault may be over. */
    UNCERTAIN,
    /** It replies, but keeps delaying the others. */
    SLOW,
    /** Dead, or silent for about as long as Hazelcast itself tolerates. */
    UNREACHABLE
  }

  private boolean isExcluded;

  void update(NodeName peer, Condition condition, StoreNeeds needs) {
    boolean isReplaceable = !needs.irreplaceable().contains(peer);
    isExcluded =
        !needs.exist()
            || switch (condition) {
              case WELL -> false;
              case UNCERTAIN -> isReplaceable && isExcluded;
              case SLOW -> isReplaceable && (isExcluded || needs.drained().contains(peer));
              case UNREACHABLE -> true;
            };
  }

  boolean isExcluded() {
    return isExcluded;
  }
}
