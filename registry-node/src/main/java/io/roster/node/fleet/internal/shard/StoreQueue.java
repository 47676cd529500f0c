package io.roster.node.fleet.internal.shard;

import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The node's work on headers. It goes to the store one batch at a time, and each batch is repeated
 * until the store answers. Work on one shard keeps its order. Not thread-safe.
 */
final class StoreQueue {

  /** A kind of work. */
  record Kind<I, R>(Function<List<I>, StoreClient.Query<R>> query, BiConsumer<List<I>, R> done) {}

  private final StoreClient store;
  private final Deque<Batch<?, ?>> queue = new ArrayDeque<>();
  private boolean isRunning;

  StoreQueue(StoreClient store) {
    this.store = store;
  }

  /** The number of batches that wait. */
  int size() {
    return queue.size();
  }

  boolean isIdle() {
    return !isRunning && queue.isEmpty();
  }

  /** Adds an item. Items with the same {@code key} are never in one batch. */
  @SuppressWarnings("unchecked") // a batch has the item type of its kind
  <I, R> void add(Kind<I, R> kind, Object key, I item) {
    for (Batch<?, ?> batch : queue.reversed()) {
      if (batch.items.containsKey(key)) {
        break;
      }
      if (batch.kind.equals(kind) && batch.items.size() < WorkerStore.BATCH_MAX) {
        ((Batch<I, R>) batch).items.put(key, item);
        return;
      }
    }
    var batch = new Batch<>(kind);
    batch.items.put(key, item);
    queue.add(batch);
  }

  /** Starts the next batch, unless one is running. */
  void run() {
    if (!isRunning && !queue.isEmpty()) {
      isRunning = true;
      queue.remove().submit();
    }
  }

  private final class Batch<I, R> implements StoreClient.Reply<R> {
    private final Kind<I, R> kind;
    private final Map<Object, I> items = new LinkedHashMap<>();

    Batch(Kind<I, R> kind) {
      this.kind = kind;
    }

    void submit() {
      store.submit(kind.query.apply(List.copyOf(items.values())), this);
    }

    @Override
    public void onResult(R result) {
      isRunning = false;
      try {
        kind.done.accept(List.copyOf(items.values()), result);
      } finally {
        run();
      }
    }

    @Override
    public void onFailure(StoreException failure) {
      submit();
    }
  }
}
