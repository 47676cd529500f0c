package io.roster.node.names.internal.table;

import com.google.common.collect.TreeMultiset;
import com.google.common.primitives.Ints;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Values under prefixes. Finding those of a name takes one lookup for each length of prefix that is
 * in use, however many prefixes there are. Thread-safe, and finding takes no lock.
 */
public final class PrefixIndex<T> {
  /** The values of each prefix, by the order in which they were added. */
  private final Map<String, Map<Long, T>> byPrefix = new ConcurrentHashMap<>();

  /** The distinct {@link #lengths}, ascending. */
  private volatile int[] lengthsInUse = {};

  // Guarded by this.
  private final TreeMultiset<Integer> lengths = TreeMultiset.create();
  private long added;

  /** Returns the action that removes the value. */
  public synchronized Runnable add(String prefix, T value) {
    long number = added++;
    byPrefix.computeIfAbsent(prefix, _ -> new ConcurrentSkipListMap<>()).put(number, value);
    if (lengths.add(prefix.length(), 1) == 0) {
      lengthsInUse = Ints.toArray(lengths.elementSet());
    }
    return () -> remove(prefix, number);
  }

  private synchronized void remove(String prefix, long number) {
    Map<Long, T> values = byPrefix.get(prefix);
    if (values == null || values.remove(number) == null) {
      return;
    }
    if (values.isEmpty()) {
      byPrefix.remove(prefix);
    }
    if (lengths.remove(prefix.length(), 1) == 1) {
      lengthsInUse = Ints.toArray(lengths.elementSet());
    }
  }

  /** Visits the values of all prefixes of {@code name}. */
  public void forEach(String name, Consumer<T> action) {
    for (int length : lengthsInUse) {
      if (length > name.length()) {
        return;
      }
      Map<Long, T> values = byPrefix.get(name.substring(0, length));
      if (values != null) {
        values.values().forEach(action);
      }
    }
  }
}
