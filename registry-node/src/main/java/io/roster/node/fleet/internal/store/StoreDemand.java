package io.roster.node.fleet.internal.store;

/**
 * Starts the memory store when the first worker may need it. The defaults are those of a store that
 * runs from the start. Thread-safe.
 */
public interface StoreDemand {
  StoreDemand NONE = new StoreDemand() {};

  /** Whether the store does not run, because the cluster has no workers. It is then empty. */
  default boolean isDormant() {
    return false;
  }

  /** Whether it has ever been dormant. The node may then be ready before the store is. */
  default boolean wasDormant() {
    return false;
  }

  /** Makes all nodes run the store for as long as this one is up. Does not block. */
  default void require() {}

  /** Whether the store has been started. It may not have joined the other nodes yet. */
  default boolean isStarted() {
    return true;
  }
}
