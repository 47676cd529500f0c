package io.roster.worker;

/** Access to workers by id or name. Nodes, clients and the contexts of workers implement it. */
public interface Workers {

  /**
   * Returns a reference to a worker.
   *
   * <p>For a type from {@link WorkerType#perId}, the first message starts the worker.
   *
   * <p>For a type from {@link WorkerType#of}, a message never starts the worker. It fails with
   * {@code NoSuchName} if the name is not declared or the worker was stopped, and with {@code
   * NotSent} if the name is declared with another type.
   *
   * @param type registered on this node or client
   * @param id the id, or the name of a declared worker
   * @throws IllegalArgumentException if this node has not registered the type, or for an invalid id
   *     or name: see {@link WorkerType#nameOf}
   */
  <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id);
}
