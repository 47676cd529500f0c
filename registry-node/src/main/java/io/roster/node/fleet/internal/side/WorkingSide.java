package io.roster.node.fleet.internal.side;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.activation.Ending;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The nodes that may run workers, as one node sees them. A node chooses {@link DatabaseSide},
 * {@link MemorySide} or {@link QuorumSide} at its start.
 */
public interface WorkingSide {

  /** What a side needs of its node. Nothing blocks. */
  interface Host {
    NodeId self();

    long nowNanos();

    /** The linked nodes that use the same store. */
    Set<NodeId> peers();

    void send(NodeId to, SideMessage message);

    /** Asks a peer to announce its shards and workers again. */
    void askToResend(NodeId peer);

    /** The working nodes have changed. */
    void onSide(Set<NodeId> nodes);

    /** Gives up all shards without waiting for their workers. */
    void abandon(Ending ending);

    /** Opens nothing until it has read all headers again. */
    void readAgain();

    /** Whether workers may run here, also in shards that are lost. */
    boolean hasWorkers();
  }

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

  /**
   * Where a node that is cut off sends its clients, given the failed members. Empty if they stay.
   */
  default Optional<Set<NodeId>> redirect(Set<NodeId> failed) {
    return Optional.of(nodes());
  }

  /** Whether the store may have nodes that are alive and no members. */
  default boolean hasStrangers() {
    return false;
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

  /** Whether writes would only wait. */
  default boolean isStoreAway() {
    return false;
  }

  // Has the store merged? For any thread.

  /** Whether a worker that is not in the store exists on no side. */
  boolean seesAllWorkers();

  /** Whether to believe what a node announces. If not, it is asked to repeat that later. */
  boolean heeds(NodeId peer);

  // May a shard be opened? For the node's thread, like the inputs.

  boolean mayOpen();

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

  // Inputs

  /** Nothing is opened before this, because the cluster may have another store. */
  void admit();

  default void onUp(NodeId peer) {}

  default void onDown(NodeId peer) {}

  default void onLinkUp(NodeId peer) {}

  void onLinkDown(NodeId peer);

  void onMessage(NodeId from, SideMessage message);

  /** The store has refused an opening although no other node has opened the shard. */
  default void onRefused() {}

  void tick();
}
