package io.roster.node.fleet.internal.activation;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks that a worker has given to timers and requests. Those outlast the worker, and must
 * not keep its outbox in the heap. Thread-safe.
 */
final class Callbacks {

  private final Map<Object, Consumer<?>> pending = new HashMap<>();
  private boolean isClosed;

  /** Returns the key of the callback. */
  synchronized <T> Key<T> add(Consumer<T> callback) {
    var key = new Key<T>();
    if (!isClosed) {
      pending.put(key, callback);
    }
    return key;
  }

  synchronized void close() {
    isClosed = true;
    pending.clear();
  }

  final class Key<T> {
    @SuppressWarnings("unchecked") // it was added with this key
    @Nullable Consumer<T> take() {
      synchronized (Callbacks.this) {
        return (Consumer<T>) pending.remove(this);
      }
    }

    /** Runs the callback once. Returns false if the worker has ended. */
    boolean run(T value) {
      Consumer<T> callback = take();
      if (callback != null) {
        callback.accept(value);
      }
      return callback != null;
    }
  }
}
