package io.roster.net.codec.internal.collection;

import static io.roster.net.codec.internal.collection.CollectionKind.add;
import static io.roster.net.codec.internal.collection.CollectionKind.put;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates hash tables that iterate in a given order. The order depends on the table's capacity, so
 * this class looks for a capacity that explains it. If there is none, for example because the hash
 * codes are those of another JVM, a linked subclass keeps the order.
 */
final class HashOrder {

  private static final int CAPACITY_DEFAULT = 16;

  /** Bounds the memory that a sender can claim. */
  private static final int OVERSIZE_MAX = 16;

  private HashOrder() {}

  static Set<Object> set(Object[] items) {
    Set<Object> set = add(new HashSet<>(capacity(items, 1, items.length)), items);
    return hasOrder(set, items, 1) ? set : add(new LinkedHashSet<>(), items);
  }

  static Map<Object, Object> map(Object[] items) {
    Map<Object, Object> map = put(new HashMap<>(capacity(items, 2, items.length / 2)), items);
    return hasOrder(map.keySet(), items, 2) ? map : put(new LinkedHashMap<>(), items);
  }

  static Set<Object> concurrentSet(Object[] items) {
    return add(ConcurrentHashMap.newKeySet(concurrentSize(items, 1)), items);
  }

  static Map<Object, Object> concurrentMap(Object[] items) {
    return put(new ConcurrentHashMap<>(concurrentSize(items, 2)), items);
  }

  /** A concurrent table grows one element earlier, and its constructor takes a size. */
  private static int concurrentSize(Object[] items, int step) {
    return capacity(items, step, items.length / step + 1) / 2;
  }

  /** Prefers the capacity of a table that has grown from the default. */
  private static int capacity(Object[] items, int step, int size) {
    int least = 1;
    while (least * 3L < size * 4L) {
      least *= 2;
    }
    int usual = Math.max(least, CAPACITY_DEFAULT);
    for (long capacity = usual; capacity <= (long) usual * OVERSIZE_MAX; capacity *= 2) {
      if (isInBucketOrder(items, step, (int) capacity)) {
        return (int) capacity;
      }
    }
    for (int capacity = usual / 2; capacity >= least; capacity /= 2) {
      if (isInBucketOrder(items, step, capacity)) {
        return capacity;
      }
    }
    return usual;
  }

  private static boolean isInBucketOrder(Object[] items, int step, int capacity) {
    int previous = 0;
    for (int i = 0; i < items.length; i += step) {
      int hash = Objects.hashCode(items[i]);
      int bucket = (hash ^ (hash >>> 16)) & (capacity - 1);
      if (bucket < previous) {
        return false;
      }
      previous = bucket;
    }
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // the table holds these instances
  private static boolean hasOrder(Set<Object> keys, Object[] items, int step) {
    int i = 0;
    for (Object key : keys) {
      if (key != items[i]) {
        return false;
      }
      i += step;
    }
    return true;
  }
}
