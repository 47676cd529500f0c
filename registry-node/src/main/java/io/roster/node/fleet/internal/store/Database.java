package io.roster.node.fleet.internal.store;

import java.util.List;

/** A store outside the cluster, as one node has opened it. Thread-safe. */
public interface Database extends WorkerStore, AutoCloseable {

  /**
   * A random value that was stored when the cluster first used this database. Nodes with different
   * ones must not form a cluster.
   */
  String id();

  /** Where it is, for logs and the page. Never contains a password. */
  String location();

  /** Settings that weaken the guarantees, such as asynchronous commits, one line each. */
  List<String> warnings() throws StoreException;

  /** The nodes that use it. */
  NodeTable nodes();

  /** Ends the calls that block, and closes what the node has opened. */
  @Override
  void close();
}
