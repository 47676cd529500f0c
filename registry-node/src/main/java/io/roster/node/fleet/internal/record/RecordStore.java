package io.roster.node.fleet.internal.record;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The replicated store of worker records. Thread-safe. Callbacks must not block.
 *
 * <p>An operation succeeds only if every node that is up would see its effect. In particular, it
 * fails on a node that was expelled during a pause.
 */
public interface RecordStore extends AutoCloseable {

  /**
   * Does not block. Calls {@code done} once, in bounded time, on any thread. Operations on one
   * record take effect in order, except that an {@code Indeterminate} one can take effect seconds
   * later.
   */
  void submit(RecordOperation operation, Consumer<RecordAnswer> done);

  /** The reachable records that have a kept branch. May block for a few seconds. */
  List<WorkerRecord> findKept();

  /**
   * Whether a node is up but expelled from the store. False if this node may be the expelled one.
   */
  default boolean isCutOff(NodeId node) {
    return false;
  }

  /** False while the store has a node of a version whose writes have only one range. */
  default boolean acceptsRanges() {
    return true;
  }

  /** Whether the store is copying records between nodes, which makes moves slow. */
  default boolean isRebalancing() {
    return false;
  }

  /**
   * Reports the names whose records may have been lost or joined: after a lost partition, a merge,
   * or a restart of the local store.
   */
  void onRepair(Consumer<Predicate<ProcessName>> listener);

  /** Reports records that were joined after a split, which {@link #onRepair} can miss. */
  default void onJoin(Consumer<ProcessName> listener) {}

  @Override
  void close();
}
