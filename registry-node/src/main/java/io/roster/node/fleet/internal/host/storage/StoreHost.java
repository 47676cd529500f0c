package io.roster.node.fleet.internal.host.storage;

import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreDemand;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Connects a node to its store: a {@link DatabaseHost} or a {@link MemoryHost}. Thread-safe, except
 * for {@link #tick}.
 */
public interface StoreHost {

  /** The obstacle while {@link #isJoining}. */
  String JOINING = "this node is still joining its cluster";

  /** Its methods block. */
  WorkerStore store();

  default void start() {}

  /** Starts the store if it is dormant, and then waits for it, for a limited time. */
  default void require() {}

  /** See {@link StoreDemand#isDormant}. False while joining, because a seed may have workers. */
  default boolean isDormant() {
    return false;
  }

  /** Whether this node has yet to find out which store is that of its cluster. It ends for good. */
  default boolean isJoining() {
    return false;
  }

  /** Runs on the part. */
  void tick();

  /** Why the store does not reply, if it does not. */
  Optional<String> problem();

  /** Whether this node has found the store, and it replies. */
  boolean isUp();

  /**
   * Runs a query on the caller's thread.
   *
   * @param unknown the result before this node has found the store, and after it has left it
   */
  <T> T read(StoreClient.Query<T> query, T unknown) throws StoreException;

  /** Whether moves would be slow now. */
  default boolean isRebalancing() {
    return false;
  }

  default boolean isFull() {
    return false;
  }

  /** Why no row may grow. */
  default Optional<String> refuseGrowth() {
    return Optional.empty();
  }

  /** Whether states are lost, or beyond a split. Blocks. */
  default boolean lacksStates() throws StoreException {
    return false;
  }

  /** When a node last found that the store had lost its latest writes. */
  default Optional<Instant> goneBack() {
    return Optional.empty();
  }

  /** Brings the data directory up to date, if the store answers. Never completes exceptionally. */
  default CompletableFuture<Boolean> save() {
    return CompletableFuture.completedFuture(false);
  }

  /** {@code hasLeft} is true after an orderly leave, while the part still runs. */
  void close(boolean hasLeft);
}
