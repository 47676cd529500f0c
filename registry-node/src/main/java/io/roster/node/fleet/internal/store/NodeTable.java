package io.roster.node.fleet.internal.store;

import io.roster.core.identity.NodeId;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;

/**
 * The nodes that use a store. It gives new nodes their seeds, and is the witness in a split. The
 * rules of {@link WorkerStore} apply, but only {@link #choose} has to be durable.
 */
public interface NodeTable {

  /**
   * The row of one incarnation of a node.
   *
   * @param gossip resolved
   * @param reaches the other nodes that it sees as up
   * @param beats grows with each refresh
   */
  record Presence(NodeId node, InetSocketAddress gossip, Set<NodeId> reaches, long beats) {}

  /** The nodes that may open shards. Before the first choice: version zero, and no node. */
  record Side(long version, Set<NodeId> nodes) {
    public static final Side NONE = new Side(0, Set.of());
  }

  /** All rows in any order, and the side. */
  record Roll(List<Presence> nodes, Side side) {}

  /**
   * Writes a node's row and reads the table, including that row. Rows that have not been refreshed
   * for an hour may be deleted. For a node that {@code own} reaches, {@code reaches} may be from
   * any earlier beat.
   */
  Roll beat(Presence own) throws StoreException;

  /** Stores {@code next} if the stored side has the version before it. Returns the stored side. */
  Side choose(Side next) throws StoreException;

  /** Deletes a node's row. */
  void leave(NodeId node) throws StoreException;

  /** The gossip addresses of the 16 rows that were refreshed last, without duplicates. */
  List<InetSocketAddress> seeds() throws StoreException;
}
