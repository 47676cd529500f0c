package io.roster.node.fleet.internal.side;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.activation.Ending;
import java.util.Optional;
import java.util.Set;

/**
 * The nodes that may run workers, as one node sees them. A node chooses {@link DatabaseSide} or
 * {@link MemorySide} at its start. As a {@link SideScope}, it is that of the types that are not
 * exclusive.
 */
public interface WorkingSide extends SideScope {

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
    void onSide(Set<NodeId> nodes, Set<NodeId> ofExclusive);

    default void onSide(Set<NodeId> nodes) {
      onSide(nodes, nodes);
    }

    /** Gives up shards without waiting for their workers. */
    void abandon(Ending ending, boolean onlyExclusive);

    default void abandon(Ending ending) {
      abandon(ending, false);
    }

    /** Opens nothing until it has read all headers again. */
    void readAgain();

    /** Whether workers may run here, also in shards that are lost. */
    boolean hasWorkers(boolean onlyExclusive);

    /** Whether that node is known to have {@code ClusterFeature.STORE_ERAS}. For any thread. */
    boolean hasEras(NodeId node);
  }

  /**
   * Where the exclusive types run, or the others. A type is exclusive if it has a state that cannot
   * be merged. For any thread.
   */
  default SideScope scope(boolean isExclusive) {
    return this;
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

  /** Whether writes would only wait. */
  default boolean isStoreAway() {
    return false;
  }

  // Has the store merged? For any thread.

  /** Whether a worker that is not in the store exists on no side. */
  boolean seesAllWorkers();

  /** Whether to believe what a node announces. If not, it is asked to repeat that later. */
  boolean heeds(NodeId peer);

  /** Like {@link #heeds}, for all news of shards: false if the node may be on a backup. */
  default boolean sharesStore(NodeId peer) {
    return true;
  }

  // Inputs, on the node's thread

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
