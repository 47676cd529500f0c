package io.roster.node.names.internal;

import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The arbiter: decides between registrations within a connected part of the cluster. It holds one
 * record per name. Owners write their claims back if it loses them.
 *
 * <p>Thread-safe. No method blocks. Callbacks run on any thread and must not block.
 */
public interface NameStore extends AutoCloseable {

  /**
   * Applies an operation atomically and calls {@code done} once, in bounded time. Operations of one
   * node on one name take effect in submission order.
   */
  void submit(StoreOperation operation, Consumer<StoreAnswer> done);

  /** Reads, in batches, the held names that are stored on this node. */
  void scan(Consumer<List<StoredName.Held>> found);

  /**
   * Adds a listener that receives a filter for the names whose records may have been lost in a
   * merge, a partition loss or a restart.
   */
  void onRepair(Consumer<Predicate<ProcessName>> listener);

  /**
   * Asks the store to put off moving its records while {@code isBusy}, for a limited time. Lookups
   * depend on the work that this describes, and not on the store.
   */
  default void yieldWhile(BooleanSupplier isBusy) {}

  /** Waiting and later operations complete with {@link StoreAnswer.Unavailable}. */
  @Override
  void close();
}
