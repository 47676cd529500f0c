package io.roster.node.fleet.internal.activation;

import java.util.Optional;

/** The heap that a node has for the rows of its running workers. Thread-safe; nothing blocks. */
public interface RowRoom {
  RowRoom UNLIMITED = new RowRoom() {};

  /** Counts by how much the rows of a type exceed their stored versions while they are written. */
  default void addUnstored(String type, long bytes) {}

  /** Counts the sends and timers of running workers. */
  default void addWork(long bytes) {}

  /**
   * Whether a worker may take a message. Otherwise {@code wake} runs later, once for equal ones.
   *
   * @param yields whether it leaves some room to the others
   */
  default boolean mayServe(String type, boolean yields, Runnable wake) {
    return true;
  }

  /** Why the sends and timers of a worker must not grow to this size. */
  default Optional<String> refuseWork(long bytes) {
    return Optional.empty();
  }
}
