package io.roster.worker;

/** Access to workers by id. Nodes, clients and the contexts of workers implement it. */
public interface Workers {

  /**
   * Returns a reference to the worker with this id. The first message starts the worker.
   *
   * @param type created by {@link WorkerType#perId}, and registered on this node or client
   * @throws IllegalArgumentException for another type, or for an invalid id: see {@link
   *     WorkerType#nameOf}
   */
  <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id);
}
