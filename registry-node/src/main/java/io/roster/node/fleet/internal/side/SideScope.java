package io.roster.node.fleet.internal.side;

import io.roster.core.identity.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** The nodes that may run some or all worker types, as one node sees them. */
public interface SideScope {

  // Which nodes work? For any thread.

  Set<NodeId> nodes();

  Standing standing();

  default boolean contains(NodeId node) {
    return nodes().contains(node);
  }

  /** The reason for refusals, while another side of a split works. */
  Optional<String> cutOff();

  /** Why this node knows no working node yet, as the rest of a sentence about it. */
  default String describeJoining() {
    return "is joining the store";
  }

  // May a worker continue? For any thread, and ahead of the standing.

  /** Whether a handler may begin. */
  default boolean mayRun() {
    return true;
  }

  /** Whether a write that has succeeded may be acknowledged. */
  default boolean mayAcknowledge() {
    return true;
  }

  // May a shard be opened? For the node's thread.

  boolean mayOpen();

  /** False while this node keeps its workers, but another side may open the free shards. */
  default boolean isBacked() {
    return true;
  }

  /** Whether a shard that seems free may be opened now. */
  default boolean mayClaim() {
    return true;
  }

  /** Whether another node has left the side, and its shards cannot be opened yet. */
  default boolean awaits(NodeId owner) {
    return false;
  }

  /**
   * How long the workers of a lost shard keep this node from opening it again, unless they exit.
   */
  default Duration exitWait() {
    return Duration.ZERO;
  }
}
