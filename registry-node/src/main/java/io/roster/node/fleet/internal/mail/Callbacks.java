package io.roster.node.fleet.internal.mail;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks that a worker has given to timers and requests. Those outlast the worker, and must
 * not keep its outbox in the heap. Thread-safe.
 */
public final class Callbacks {

  private final Map<Object, Consumer<?>> pending = new HashMap<>();
  private boolean isClosed;

  /** Returns the key of the callback. */
  public synchronized <T> Key<T> add(Consumer<T> callback) {
    var key = new Key<T>();
    if (!isClosed) {
      pending.put(key, callback);
    }
    return key;
  }

  public synchronized void close() {
    isClosed = true;
    pending.clear();
  }

  public final class Key<T> {
    @SuppressWarnings("unchecked") // it was added with this key
    public @Nullable Consumer<T> take() {
      synchronized (Callbacks.this) {
        return (Consumer<T>) pending.remove(this);
      }
    }

    /** Runs the callback once. Returns false if the worker has ended. */
    public boolean run(T value) {
      Consumer<T> callback = take();
      if (callback != null) {
        callback.accept(value);
      }
      return callback != null;
    }
  }
}
