package io.roster.node.admin.internal.list;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Keeps the smallest of the added items. Guava's collector allocates for the whole limit at once,
 * and a request chooses the limit. Not thread-safe.
 */
final class Least<T> {
  private final int limit;
  private final Comparator<T> order;
  private final PriorityQueue<T> largestFirst;

  Least(int limit, Comparator<T> order) {
    this.limit = limit;
    this.order = order;
    largestFirst = new PriorityQueue<>(order.reversed());
  }

  /** Whether {@link #add} would keep the item. */
  boolean accepts(T item) {
    return largestFirst.size() < limit || order.compare(item, largestFirst.element()) < 0;
  }

  void add(T item) {
    if (accepts(item)) {
      if (largestFirst.size() == limit) {
        largestFirst.remove();
      }
      largestFirst.add(item);
    }
  }

  List<T> sorted() {
    return largestFirst.stream().sorted(order).toList();
  }
}
