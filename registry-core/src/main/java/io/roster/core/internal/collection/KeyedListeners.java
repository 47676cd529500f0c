package io.roster.core.internal.collection;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The listeners of each key, in the order of their arrival. Adding or removing one copies no other.
 * Thread-safe, and a visit takes no lock.
 */
public final class KeyedListeners<K, L> {

  private final Map<K, Map<Long, L>> byKey = new ConcurrentHashMap<>();
  private final AtomicLong added = new AtomicLong();

  /** Returns the action that removes the listener. */
  public Runnable add(K key, L listener) {
    Long number = added.incrementAndGet();
    byKey.compute(
        key,
        (same, present) -> {
          Map<Long, L> listeners = present == null ? new ConcurrentSkipListMap<>() : present;
          listeners.put(number, listener);
          return listeners;
        });
    return () ->
        byKey.computeIfPresent(
            key,
            (same, listeners) ->
                listeners.remove(number) != null && listeners.isEmpty() ? null : listeners);
  }

  /** Leaves out the listeners that are added meanwhile. */
  public void forEach(K key, Consumer<? super L> action) {
    Map<Long, L> listeners = byKey.get(key);
    if (listeners == null) {
      return;
    }
    long last = added.get();
    for (Map.Entry<Long, L> listener : listeners.entrySet()) {
      if (listener.getKey() > last) {
        return;
      }
      action.accept(listener.getValue());
    }
  }
}
