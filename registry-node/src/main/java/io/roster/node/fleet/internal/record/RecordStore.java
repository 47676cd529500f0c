package io.roster.node.fleet.internal.record;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Stores the records of workers, replicated. Thread-safe.
 *
 * <p>An operation is answered {@code Stored} or {@code Opened} only if every node that is up would
 * see its effect. A node that was suspended and expelled meanwhile gets no such answer.
 */
public interface RecordStore extends AutoCloseable {

  /**
   * Applies {@code operation}. Operations on one record take effect in the order in which they were
   * submitted, but for those with the answer {@code Indeterminate}: they can take effect seconds
   * later. Does not block.
   *
   * @param done called once, in bounded time, on any thread; must not block
   */
  void submit(RecordOperation operation, Consumer<RecordAnswer> done);

  /**
   * The records with a branch that is kept for an operator, as far as this part of the cluster has
   * them. Blocks for a few seconds at most.
   */
  List<WorkerRecord> findKept();

  /**
   * Whether {@code node} has no part in this store although it is up, so that nothing that runs
   * there can be stored. False while it may be this node that others have expelled.
   */
  default boolean isCutOff(NodeId node) {
    return false;
  }

  /**
   * Whether the store is copying records between nodes. Moves would be slow meanwhile, so only a
   * drain begins any.
   */
  default boolean isRebalancing() {
    return false;
  }

  /**
   * Registers a listener for events after which records may be lost or joined: a lost partition, a
   * merge, a restart of the store on this node. The listener gets a test for the affected names,
   * and must not block.
   */
  void onRepair(Consumer<Predicate<ProcessName>> listener);

  /**
   * Registers a listener for records that were joined with those of another part of the cluster,
   * and about which {@link #onRepair} may be silent on this node. The listener must not block.
   */
  default void onJoin(Consumer<ProcessName> listener) {}

  @Override
  void close();
}
