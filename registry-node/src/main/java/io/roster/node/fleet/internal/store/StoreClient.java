package io.roster.node.fleet.internal.store;

import java.util.function.Consumer;

/**
 * Uses a {@link WorkerStore} without blocking. Thread-safe. A reply never runs inside the method
 * that was given it. After a failure, the next attempt is delayed, so callers may retry at once.
 */
public interface StoreClient {

  /** Gets the result of one attempt. */
  interface Reply<T> {
    void onResult(T result);

    void onFailure(StoreException failure);

    static <T> Reply<T> of(Consumer<T> done, Consumer<StoreException> failed) {
      return new Reply<>() {
        @Override
        public void onResult(T result) {
          done.accept(result);
        }

        @Override
        public void onFailure(StoreException failure) {
          failed.accept(failure);
        }
      };
    }
  }

  /** Any use of the store. */
  @FunctionalInterface
  interface Query<T> {
    T on(WorkerStore store) throws StoreException;
  }

  /** The reply runs on any thread. */
  void load(WorkerStore.Load load, Reply<Row> reply);

  /** The reply runs on any thread. */
  void commit(Change change, Reply<Change.Result> reply);

  /** The reply runs on the thread that opens and moves shards. */
  <T> void submit(Query<T> query, Reply<T> reply);

  /** Like {@link #submit}, but it never waits for other work. */
  <T> void submitUrgent(Query<T> query, Reply<T> reply);
}
